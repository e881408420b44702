package isolation

import (
	"cmp"
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/futago/futago/internal/failover/fence/rule"
	"github.com/futago/futago/internal/host/beat"
	"github.com/futago/futago/raftfsm/thirdvote/rules"
)

// fencing is the state of the third vote "fence", which keeps the same two copies but goes
// alone only on proof that the peer has ended. Register.mu guards it.
//
// Proofs name instances, so a late one cannot be taken for a later process. An instance is a
// process from its start until it exits, leaves, steps aside, is paused, or fails to write its copy.
type fencing struct {
	instance uint64
	left     bool
	live     []uint64  // the peer's instances that may have met this one
	ended    []uint64  // the last ones that are proven to have ended
	silent   time.Time // start of the first unanswered question since the last contact
	missed   time.Time // end of the last unanswered question
	awake    time.Time // when this process last read its clocks
	paused   bool      // it has been paused, and has not met the peer since
}

// maxEnded bounds fencing.ended. Forgetting one only costs another proof.
const maxEnded = 16

var (
	errLeft      = errors.New("this manager is stopping")
	errNotFenced = errors.New("the other manager does not answer, and is not confirmed to be off")
)

// newInstance is never 0, which stands for a release that names none.
func newInstance() uint64 { return rand.Uint64() | 1 }

func (f *fencing) end(instances ...uint64) {
	for _, id := range instances {
		if id != 0 && !slices.Contains(f.ended, id) {
			f.ended = append(f.ended[max(0, len(f.ended)+1-maxEnded):], id)
		}
	}
	f.live = slices.DeleteFunc(f.live, func(id uint64) bool { return slices.Contains(instances, id) })
}

func (f *fencing) heard(id uint64) {
	f.silent = time.Time{}
	if !slices.Contains(f.ended, id) && !slices.Contains(f.live, id) {
		f.live = append(f.live, id)
	}
}

// answered notes the answer to a question that began in the state before.
func (f *fencing) answered(before fencing, a Answer) {
	// A data directory has one instance at a time, so those that were known earlier have ended.
	f.end(slices.DeleteFunc(before.live, func(id uint64) bool { return id == a.Instance })...)
	if slices.Contains(before.ended, a.Instance) { // the proof was wrong
		f.ended = slices.DeleteFunc(f.ended, func(id uint64) bool { return id == a.Instance })
	}
	f.heard(a.Instance)
	if a.Out {
		f.end(a.Instance)
	}
}

func (r *Register) fencingNow() fencing {
	r.mu.Lock()
	defer r.mu.Unlock()
	f := r.fencing
	f.live, f.ended = slices.Clone(f.live), slices.Clone(f.ended)
	return f
}

// UseFencing must be called before the register is used.
func (r *Register) UseFencing(h rule.Hooks) {
	r.hooks = h
	r.fencing.awake = r.now()
	r.wg.Go(r.watchClocks)
}

// watchClocks reads the clocks so often that a longer gap between two readings is a pause.
func (r *Register) watchClocks() {
	for {
		select {
		case <-r.ctx.Done():
			return
		case <-beat.After(rule.PauseLimit / 10):
			r.mu.Lock()
			r.noticePause()
			r.mu.Unlock()
		}
	}
}

// noticePause makes a paused process start over as a new instance (F6). Under its old name,
// the peer's proof that it was off would still count after they meet again. The caller holds mu.
func (r *Register) noticePause() {
	before := r.fencing.awake
	r.fencing.awake = r.now()
	if r.fenced() && rule.Paused(before, r.fencing.awake) {
		r.met = false
		r.fencing.paused = true
		r.fencing.instance = newInstance()
	}
}

func (r *Register) fenced() bool { return r.hooks.Active != nil && r.hooks.Active() }

func (r *Register) contact() {
	if r.fenced() {
		r.hooks.Contact()
	}
}

func (r *Register) facts(own rules.Copy) rule.Facts {
	current := r.hooks.Current()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.noticePause() // the decision may be the first thing that runs after one
	return rule.Facts{
		Met: r.met && !r.fencing.left, Holder: own.Record.Holds(r.o.Self, r.hooks.Directory),
		Current: current, PeerEnded: len(r.fencing.live) == 0, Paused: r.fencing.paused,
	}
}

// askFenced is [Register.ask] for the third vote "fence".
func (r *Register) askFenced(ctx context.Context) (a Answer, left bool, err error) {
	if r.depart(ctx) {
		return a, true, nil
	}
	start := r.now()
	if a, err = r.exchange(ctx, Request{}); err == nil && !a.Out {
		return a, false, nil
	}
	if r.depart(ctx) {
		return a, true, nil
	}
	if errors.Is(err, errAside) {
		return a, false, unavailable(rules.ReasonNoEvidence, errAside)
	}
	r.mu.Lock()
	if r.fencing.silent.IsZero() && !r.heard.After(start) {
		r.fencing.silent = start
	}
	r.mu.Unlock()
	r.hooks.Silent()
	return a, false, unavailable(rules.ReasonNoEvidence, cmp.Or(r.facts(r.cell.peek()).Refusal(r.o.Self), errNotFenced))
}

// depart marks this manager's copy as the record, if the rules allow it.
func (r *Register) depart(ctx context.Context) bool {
	own := r.cell.peek()
	may := func() bool { return r.facts(own).MayGoAlone() }
	if !r.fenced() || own.Standing != rules.Together || !may() {
		return false
	}
	next := rules.Copy{Record: own.Record, Standing: rules.Alone}
	// A question is noted before the copy is shown. So either may sees it, or its sender sees next.
	now, err := r.cell.swap(ctx, own, next, may)
	if err != nil {
		r.o.Logger.Warn("this manager cannot continue alone", "error", err)
	}
	return err == nil && now.IsAlone()
}

// Instance identifies this process to its peer.
func (r *Register) Instance() uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.fencing.instance
}

// PeerInstances returns those that a fence operation ends if it begins now.
func (r *Register) PeerInstances() []uint64 { return r.fencingNow().live }

// PeerEnded takes the proof that instances of the peer have ended.
func (r *Register) PeerEnded(ctx context.Context, instances ...uint64) {
	r.mu.Lock()
	r.fencing.end(instances...)
	r.mu.Unlock()
	r.depart(ctx)
}

// FenceNeed reports whether the third vote waits for the peer to be fenced.
func (r *Register) FenceNeed() rule.Need {
	own, since := r.cell.peek(), r.fencingNow().silent
	if !r.fenced() || own.Standing != rules.Together || since.IsZero() || r.facts(own).MayGoAlone() {
		return rule.Need{}
	}
	return rule.Need{Since: since, Refusal: r.facts(own).Refusal(r.o.Self)}
}

// Leave promises the peer that this process will neither fence it nor continue alone.
func (r *Register) Leave(ctx context.Context) error {
	r.mu.Lock()
	again, instance := r.fencing.left, r.fencing.instance
	r.fencing.left = true
	r.mu.Unlock()
	if again || !r.cell.together() {
		return nil
	}
	return r.sayEnded(ctx, instance)
}
