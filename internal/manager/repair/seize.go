package repair

import (
	"context"
	crand "crypto/rand"
	"errors"
	"math/rand/v2"
	"time"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/dial"
	"github.com/futago/futago/internal/recovery/server/takeover"
	"github.com/futago/futago/raftfsm"
	"github.com/futago/futago/raftfsm/thirdvote"
	"github.com/futago/futago/raftfsm/thirdvote/isolation"
	"github.com/futago/futago/raftfsm/thirdvote/register"
	"github.com/futago/futago/raftfsm/thirdvote/registers"
	"github.com/futago/futago/raftfsm/thirdvote/rules"
)

// checkOff refuses the confirmation that a host is off, unless that is the other manager's.
func checkOff(own, off futago.MemberID) error {
	if off != "" && off != own.Peer() {
		return futago.Errorf(futago.CodeInvalid, "--confirm-off: %s is not the other manager's host", off).WithAction("name host %s", own.Peer())
	}
	return nil
}

// Seize makes the stopped manager of d the only holder of the third vote's record, by
// an operator's word; see [raftfsm.Seize]. Another register, as registers.Decode reads
// it, takes the place of the present one unless it is "".
// The next leader then treats a part of the history as lost, and failover groups wait until the
// other host reports or is confirmed off.
// off is the host that the operator confirms to be powered off, or "".
// complete says that this manager lacks no acknowledged entry.
func Seize(ctx context.Context, d *member.Dir, another string, off futago.MemberID, complete bool) (rec register.Record, err error) {
	n := d.Node()
	if err := checkOff(n.Member, off); err != nil {
		return rec, err
	}
	old, err := d.Keys().Open(n.Invitation)
	if err != nil {
		return rec, err
	}
	use := old
	if another != "" {
		use = another
	}
	choice, err := registers.Decode(use)
	if err != nil {
		return rec, err
	}
	if another != "" {
		// What lies in that register already must not count.
		if err := d.SetRegister(another, rules.NextGeneration(rand.Uint32(), n.Generation)); err != nil {
			return rec, err
		}
	}
	reg, err := OpenRegister(d, choice)
	if err != nil {
		return rec, err
	}
	defer reg.Close()
	earlier := takeover.ForGroups(d.Path()) // which no leader has recorded yet
	t := groupdef.Takeover{ID: crand.Text(), At: time.Now().UTC(), Complete: complete && !takeover.LosesHistory(earlier)}
	err = takeover.Announce(d.Path(), t)
	if err == nil {
		rec, err = raftfsm.Seize(ctx, d, reg)
	}
	switch code := futago.CodeOf(err); {
	case err == nil && off != "":
		t.Off = true
		_ = takeover.Announce(d.Path(), t) // otherwise the groups wait, and say how to confirm it
	case code == futago.CodeConflict, code == futago.CodeInvalid: // refused, so nothing is lost
		err = errors.Join(err, takeover.Announce(d.Path(), earlier))
	}
	if err == nil {
		_ = takeover.Note(d.Path(), rec.Term) // the takeover stands, even if futago why cannot name it
	}
	if err != nil && another != "" {
		err = errors.Join(err, d.SetRegister(old, n.Generation))
	}
	return rec, err
}

// Follow makes the stopped manager of d take the record as it is, which the other one
// has seized, in another register unless that is "".
func Follow(d *member.Dir, another string) error {
	if another != "" {
		if err := d.SetRegister(another, d.Node().Generation); err != nil {
			return err
		}
	}
	if err := raftfsm.Follow(d); err != nil {
		return err
	}
	if err := takeover.ForgetGroups(d.Path()); err != nil { // the other manager's takeover replaces it
		return err
	}
	return isolation.Forget(d.Path(isolation.FileName))
}

// OpenRegister opens a register as the manager of d does that uses it, and does not
// run, or is only looked at.
func OpenRegister(d *member.Dir, c registers.Choice) (thirdvote.Opened, error) {
	return c.Open(registers.Options{
		Isolation: func() (thirdvote.Opened, error) { return isolation.OpenCopy(d.Path(isolation.FileName)) },
		Book:      dial.Open(d.Path(dial.File)),
	})
}
