// Package sole has the rule by which a cluster's first manager replaces its register before a
// second one is admitted (R14).
package sole

import (
	"github.com/futago/futago/raftfsm/thirdvote/register"
	"github.com/futago/futago/raftfsm/thirdvote/rules"
)

// Owns reports whether a record has never named another data directory than this manager's.
func Owns(l rules.Local, rec register.Record) bool {
	return rec.Holders.Only(l.Self) && rec.Holds(l.Self, l.Identity) && rec.Identity(l.Self.Peer()).IsZero()
}

// Successor returns the record that continues the current one in another register. found is that
// register's record, if an interrupted move has left one. The result has no version and no nonce.
func Successor(l rules.Local, current, found register.Record, random uint32) (next register.Record, ok bool) {
	if !Owns(l, current) || found.Version > 0 && !Owns(l, found) {
		return next, false
	}
	next = current
	next.Version = 0
	next.Nonce = register.Nonce{}
	next.Generation = rules.NextGeneration(random, l.Generation, found.Generation)
	return next, true
}
