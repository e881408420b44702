package raftfsm

import (
	"context"
	"errors"
	"net"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/thirdvote"
	"github.com/futago/futago/raftfsm/thirdvote/register"
	"github.com/futago/futago/store"
)

// voters is the one configuration that every cluster has, from its first entry on.
func voters() (c raft.Configuration) {
	for _, m := range []futago.MemberID{futago.MemberA, futago.MemberB, futago.MemberW} {
		// A member's address is its name; the link knows where it is.
		c.Servers = append(c.Servers, raft.Server{Suffrage: raft.Voter, ID: raft.ServerID(m), Address: raft.ServerAddress(m)})
	}
	return c
}

// Predecessor is the cluster whose place a new one takes.
type Predecessor struct {
	// Directories of its managers.
	Directories []register.Identity
	// Addresses of their member links. Nothing may listen there any more.
	Addresses []string
}

// Refound makes the founder's directory d, whose state.db is an earlier cluster's
// up to a, go on from there: it looks like that of a member which has taken over
// a snapshot at a, and the new log begins behind it. The others then get the
// database as every member does that joins.
//
// Where w is a register, this directory becomes the only holder of its record, in
// the generation of d's node; the predecessor's managers are out for good with
// that. reg is nil where w is a manager.
func Refound(ctx context.Context, d *member.Dir, a store.Applied, reg register.Register, old Predecessor) (err error) {
	if reg != nil {
		if _, err := Replaceable(ctx, reg, old); err != nil {
			return err
		}
	}
	snapshots, err := newSnapshotStore(d.Path("snapshots"), nil)
	if err != nil {
		return err
	}
	// The library takes index 0 or term 0 for no snapshot at all.
	index, term := max(a.Index, 1), max(a.Term, 1)
	const configured = 1 // the entry of the configuration
	sink, err := snapshots.Create(raft.SnapshotVersionMax, index, term, voters(), configured, nil)
	if err != nil {
		return err
	}
	if k, ok := sink.(*snapshotSink); ok {
		k.applied = a.Index
	}
	if err := sink.Close(); err != nil {
		return err
	}
	st, err := openBolt(d.Path())
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, st.Close()) }()
	// A member with a snapshot has been in its term.
	if err := st.SetUint64(termKey, term); err != nil || reg == nil {
		return err
	}
	node := d.Node()
	_, err = thirdvote.Seize(ctx, reg, node.Generation, d.Path(voteFile), node.Member, register.Identity(node.Identity()), st)
	return err
}

// Replaceable returns nil when the register has no record, or that of the
// predecessor and no manager of it runs. That nothing answers is no proof; the
// operator vouches for it. Another cluster's record is CodeConflict.
//
// The generation is for the new cluster: the record's own, so that managers of the
// old one that come back heed the record, and learn from it that they are replaced.
func Replaceable(ctx context.Context, reg register.Register, old Predecessor) (generation uint64, err error) {
	rec, err := reg.Read(ctx)
	if errors.Is(err, register.ErrMissing) {
		return 0, nil
	}
	if err != nil {
		return 0, futago.Errorf(futago.CodeUnavailable, "the register cannot be read").
			WithAction("make it reachable from this host, then run the same command again").Wrap(err)
	}
	if !slices.ContainsFunc(old.Directories, func(id register.Identity) bool {
		return !id.IsZero() && (rec.IdentityA == id || rec.IdentityB == id)
	}) {
		return 0, futago.Errorf(futago.CodeConflict, "the register's record (%s) belongs to another cluster than the backup", rec).
			WithAction("pass an invitation under a new name (futago witness invite --cluster), or another directory on the share")
	}
	for _, addr := range old.Addresses {
		if listens(ctx, addr) {
			return 0, futago.Errorf(futago.CodeConflict, "a manager of the cluster runs at %s", addr).
				WithAction("join this host to it (futago token join there), because it knows more than the backup; only if it is of no use, stop it first")
		}
	}
	return rec.Generation, nil
}

// listens reports whether something takes connections at an address.
func listens(ctx context.Context, addr string) bool {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	c, err := (&net.Dialer{}).DialContext(ctx, "tcp", addr)
	if err != nil {
		return false
	}
	_ = c.Close()
	return true
}
