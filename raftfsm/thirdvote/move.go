package thirdvote

import (
	"cmp"
	"context"
	"errors"
	"io"
	"log/slog"
	"math/rand/v2"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/thirdvote/register"
	"github.com/futago/futago/raftfsm/thirdvote/rules"
)

// Place is a register that a cluster uses, or is to use: its generation, and
// where it is, with everything that is needed to get in.
type Place struct {
	Generation uint64 `json:"generation"`
	Address    string `json:"address"`
}

// LogValue leaves the address out, which holds a secret.
func (p Place) LogValue() slog.Value { return slog.Uint64Value(p.Generation) }

// Opened is a register with connections of its own.
type Opened interface {
	register.Register
	io.Closer
}

// Places lets a Voter use another register than the one it began with.
type Places interface {
	// Open returns the register at an address. It does not connect.
	Open(address string) (Opened, error)
	// Keep writes durably down that this manager uses the register at p, from now on
	// and when it starts again.
	Keep(p Place) error
}

// errNotInForce: the record is of another generation than this manager (R9).
var errNotInForce = errors.New("third vote: the register is being moved")

// takePause is the time between two tries to take a register that cannot be read.
const takePause = 5 * time.Second

// Move has both managers use the register at another address (R9), while they
// work, and also if the old register is gone. It returns when the new one is in
// force. It may be called on either manager, and needs both.
//
// The other manager takes the new register first, then this one; neither uses the
// old one again, and w is silent until the leader has put the new one in force, as
// it takes a peer back. A move that breaks off goes on by itself where both managers
// and the new register answer; it may be repeated, also with another address.
// Errors: CodeUnavailable and CodeInvalid when nothing was changed, CodeUnknown when
// the new register is not in force yet.
func (v *Voter) Move(ctx context.Context, address string) error {
	switch {
	case v.cfg.Places == nil || v.cfg.Peer == nil:
		return futago.Errorf(futago.CodeInvalid, "this manager's register does not move")
	case v.leads() && !v.peerNear(v.local(), time.Now()):
		return errCatchingUp()
	}
	peer, err := v.cfg.Peer.Exchange(ctx, v.greeting())
	if err != nil {
		return futago.Errorf(futago.CodeUnavailable, "manager %s does not answer, and a move needs both", v.cfg.Self.Peer()).
			WithAction("bring it back first; see futago status").Wrap(err)
	}
	own := v.usedPlace().Generation
	found, err := v.prepare(ctx, address, peer, own)
	if err != nil {
		return err
	}
	p := Place{Generation: rules.NextGeneration(rand.Uint32(), own, peer.Generation, found.Generation), Address: address}
	q := v.greeting()
	q.Place = &p
	switch peer, err = v.cfg.Peer.Exchange(ctx, q); {
	case err != nil:
		return futago.Errorf(futago.CodeUnknown, "manager %s did not confirm that it uses the new register", v.cfg.Self.Peer()).
			WithAction("run the command again").Wrap(err)
	case peer.Generation != p.Generation:
		return futago.Errorf(futago.CodeUnavailable, "manager %s rejects the new register: %s", v.cfg.Self.Peer(), cmp.Or(peer.Refused, "it stays where it is"))
	}
	if err := v.take(ctx, p); err != nil {
		return futago.Errorf(futago.CodeUnknown, "manager %s uses the new register, this one does not yet", v.cfg.Self.Peer()).
			WithAction("run the command again").Wrap(err)
	}
	for {
		ch := v.change()
		v.mu.Lock()
		done, last := v.rec.Generation >= p.Generation, v.lastErr
		v.mu.Unlock()
		if done {
			return nil
		}
		select {
		case <-ch:
		case <-ctx.Done():
			return futago.Errorf(futago.CodeUnknown, "both managers use the new register, which is not active yet").
				WithAction("see futago status; run the command again, with another register if this one is gone").Wrap(last)
		}
	}
}

func errCatchingUp() error {
	return futago.Errorf(futago.CodeUnavailable, "the other manager is not caught up").
		WithAction("wait until futago status shows no lag")
}

// prepare makes sure that the register at an address can be used, and that it is no
// other cluster's. An empty one gets a record that is in force for nobody: what
// cannot be written must show before anybody depends on it.
func (v *Voter) prepare(ctx context.Context, address string, peer Greeting, own uint64) (rec register.Record, err error) {
	reg, err := v.cfg.Places.Open(address)
	if err != nil {
		return rec, err
	}
	defer func() { err = errors.Join(err, reg.Close()) }()
	rec, err = reg.Read(ctx)
	if errors.Is(err, register.ErrMissing) {
		rec, err = reg.Create(ctx, register.Record{
			Generation: rules.NextGeneration(rand.Uint32(), own, peer.Generation), Nonce: register.NewNonce(), Holders: register.HolderOf(v.cfg.Self),
		}.WithIdentity(v.cfg.Self, v.cfg.Identity).WithIdentity(peer.From, peer.Identity))
	}
	switch {
	case err != nil:
		return rec, futago.Errorf(futago.CodeUnavailable, "the new register cannot be used").Wrap(err)
	case rec.Identity(v.cfg.Self) != v.cfg.Identity && rec.Identity(peer.From) != peer.Identity:
		return rec, futago.Errorf(futago.CodeConflict, "the new register serves another cluster").
			WithAction("choose another name in the witness, or another directory on the share")
	}
	return rec, nil
}

// usedPlace is the register that this manager uses.
func (v *Voter) usedPlace() Place {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.place
}

func (v *Voter) register() register.Register {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.reg
}

// take makes this manager use the register at p from now on, if it is of a higher
// generation (R9). That is on disk when take returns. It must be readable from here,
// and a leader needs its peer close behind: w is silent until the peer holds
// everything.
func (v *Voter) take(ctx context.Context, p Place) error {
	v.taking.Lock()
	defer v.taking.Unlock()
	l := v.local()
	switch {
	case !rules.Takes(l, p.Generation):
		return nil
	case v.cfg.Places == nil:
		return futago.Errorf(futago.CodeInvalid, "this manager's register does not move")
	case l.Leader && !v.peerNear(l, time.Now()):
		return errCatchingUp()
	case v.failed.generation == p.Generation && time.Since(v.failed.at) < takePause:
		return v.failed.err
	}
	reg, err := v.cfg.Places.Open(p.Address)
	if err != nil {
		return err
	}
	if _, err = reg.Read(ctx); err == nil {
		err = v.cfg.Places.Keep(p)
	}
	if err != nil {
		v.failed.generation, v.failed.at, v.failed.err = p.Generation, time.Now(), err
		v.cfg.Logger.Warn("cannot adopt the register that the other manager uses", "generation", p, "error", err)
		return errors.Join(err, reg.Close())
	}
	v.mu.Lock()
	v.place, v.reg = p, reg
	v.opened = append(v.opened, reg)
	v.mu.Unlock()
	v.tell(EventMoving, "", nil)
	v.reads.want(0)
	return nil
}

// follow takes the register that the peer uses, if that is the newer one: a move
// broke off, or begins. It returns why not.
func (v *Voter) follow(ctx context.Context, p *Place) (refused string) {
	if p == nil {
		return ""
	}
	// Longer than a greeting waits, for a first connection takes many round trips.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), max(2*v.cfg.HeartbeatTimeout, time.Second))
	defer cancel()
	if err := v.take(ctx, *p); err != nil {
		return err.Error()
	}
	return ""
}

// placeFor is what a manager of the given generation has to be told: this one's
// register, if it is newer.
func (v *Voter) placeFor(generation uint64) *Place {
	if p := v.usedPlace(); p.Generation > generation {
		return &p
	}
	return nil
}
