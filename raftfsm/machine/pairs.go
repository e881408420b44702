package machine

import (
	"cmp"
	"encoding/json"
	"errors"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

// pairChange is a pair before and after a batch. One that does not exist has no nodes.
type pairChange struct{ old, next groupdef.Pair }

// pairChanges returns the pairs that a batch writes, and all groups if there is such a pair.
func (t *transaction) pairChanges(b record.Batch) (changes []pairChange, groups []futago.Group, err error) {
	for _, w := range b.Writes {
		if w.Class != groupdef.PairClass {
			continue
		}
		c := pairChange{next: groupdef.Pair{Name: w.Name}}
		if c.old, err = t.tx.Pair(w.Name); err != nil {
			return nil, nil, err
		}
		_ = json.Unmarshal(w.Value, &c.next) // a removal has no value
		changes = append(changes, c)
	}
	if len(changes) > 0 {
		groups, err = t.tx.Groups()
	}
	return changes, groups, err
}

// eachGroupOf visits the groups of a pair with their states.
func (t *transaction) eachGroupOf(pair string, all []futago.Group, visit func(*futago.Group, futago.GroupState) error) error {
	for i := range all {
		if all[i].Pair != pair {
			continue
		}
		s, _, err := t.tx.GroupState(all[i].Name)
		if err != nil {
			return err
		}
		if err := visit(&all[i], s); err != nil {
			return err
		}
	}
	return nil
}

// checkPairs refuses to take a node out of its pair if it has got a group since the change was planned.
func (t *transaction) checkPairs(b record.Batch) (refused *futago.Error, _ error) {
	changes, groups, err := t.pairChanges(b)
	for _, c := range changes {
		var leaving []futago.GroupHostState
		for _, h := range c.old.Without(c.next) {
			state, stateErr := t.tx.GroupHost(h)
			leaving, err = append(leaving, state), errors.Join(err, stateErr)
		}
		err = errors.Join(err, t.eachGroupOf(c.old.Name, groups, func(g *futago.Group, s futago.GroupState) error {
			refused = cmp.Or(refused, groupdef.RefusePairChange(c.old, c.next, g, s, leaving))
			return nil
		}))
	}
	return refused, err
}

// followPairs keeps the states of hosts and groups in step with the pairs that a batch is about to write.
func (t *transaction) followPairs(b record.Batch) error {
	changes, groups, err := t.pairChanges(b)
	for _, c := range changes { // first, because a node may move from one pair to another
		t.groups = true
		t.touch("group host")
		for _, h := range c.old.Without(c.next) {
			err = errors.Join(err, t.tx.DeleteGroupHost(h))
		}
	}
	for _, c := range changes {
		gone, added := c.old.Without(c.next), c.next.Without(c.old)
		for _, h := range added {
			err = errors.Join(err, t.tx.PutGroupHost(futago.GroupHostState{Host: h, Pair: c.next.Name}))
		}
		if len(gone) != 1 || len(added) != 1 {
			continue
		}
		err = errors.Join(err, t.awaitPeerOf(c.next, added[0]), t.eachGroupOf(c.old.Name, groups, func(_ *futago.Group, s futago.GroupState) error {
			s.Step++ // what was decided for the old pair cannot follow
			return t.tx.PutGroupState(groupdef.AfterReplacement(s, gone[0], added[0]))
		}))
	}
	return err
}

// awaitPeerOf keeps groups off a pair's new host until the other one has learned of it. That one
// could otherwise still be running them on the promises of the old host.
func (t *transaction) awaitPeerOf(pair groupdef.Pair, newcomer futago.MemberID) error {
	peer, err := t.tx.GroupHost(pair.Other(newcomer))
	if err != nil || peer.Agent == "" {
		return err
	}
	peer.Step++
	peer.Unconfirmed = true
	return t.tx.PutGroupHost(peer)
}

// followIdentity treats a node with a new agent as a new host.
func (t *transaction) followIdentity(old, next futago.GroupHostState) error {
	if old.Agent == "" || old.Agent == next.Agent {
		return nil
	}
	pair, err := t.tx.Pair(next.Pair)
	if err != nil {
		return err
	}
	return t.awaitPeerOf(pair, next.Host)
}
