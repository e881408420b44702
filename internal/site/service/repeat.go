package service

import (
	"encoding/json"
)

// Replying returns an actor whose change also records its reply, for a repetition of the request.
func Replying[T any](a Actor, reply T) Actor {
	if a.Claim == nil {
		return a
	}
	claim := *a.Claim
	claim.Reply, _ = json.Marshal(reply) // without it, a repetition is evaluated again
	a.Claim = &claim
	return a
}

// FirstReply returns what [Replying] has recorded, if the request is a repetition.
func FirstReply[T any](a Actor) (reply T, found bool) {
	found = a.Repeated && json.Unmarshal(a.Claim.Reply, &reply) == nil
	return reply, found
}
