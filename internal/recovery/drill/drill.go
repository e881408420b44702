// Package drill practises a failover on a running cluster, and measures it as its clients
// feel it: from outside, by writes.
package drill

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/sleep"
)

// Options say what is practised, and how the managers are reached.
type Options struct {
	Kind  futago.DrillKind
	Force bool // also when the redundancy is not FULL
	// Back hands the leadership back afterwards.
	Back bool
	// API leads to the managers, with the credentials of an admin. Its addresses are
	// replaced by those that the managers name.
	API client.Config
}

// Measure is the longest time for which something was not served.
type Measure struct {
	What  string          `json:"what"`
	Pause futago.Duration `json:"pause"`
}

// Report is what came of a drill.
type Report struct {
	Drill futago.Drill `json:"drill"`
	// Switch is how the new leader explains itself.
	Switch   futago.Switch `json:"switch"`
	Measures []Measure     `json:"measures"`
	// Spooled is how many traps waited in the spools at the most, Waiting how many
	// still do.
	Spooled uint64 `json:"spooled"`
	Waiting uint64 `json:"waiting"`
	// Redundant is how long after the order the redundancy was FULL again; 0 for never.
	Redundant futago.Duration `json:"redundant"`
	// Back is the switch back to the first leader.
	Back *futago.Switch `json:"back,omitempty"`
	// BackMeasures are the pauses of that switch, and BackPromise is their target; 0 for none.
	BackPromise  futago.Duration `json:"back_promise,omitempty"`
	BackMeasures []Measure       `json:"back_measures,omitempty"`
	// Unavailable names the measures whose last pause had not ended when the drill gave up.
	Unavailable []string `json:"unavailable,omitempty"`
}

// Passed reports whether a pause was as short as promised; always when nothing is.
func (r Report) Passed(m Measure) bool { return r.Drill.Promise == 0 || m.Pause <= r.Drill.Promise }

// Pass reports whether the cluster has kept its promise, and is what it was before.
func (r Report) Pass() bool {
	return r.Redundant > 0 && r.Waiting == 0 && len(r.Unavailable) == 0 && !r.sameLeader() &&
		!slices.ContainsFunc(r.Measures, func(m Measure) bool { return !r.Passed(m) }) &&
		!slices.ContainsFunc(r.BackMeasures, func(m Measure) bool { return r.BackPromise > 0 && m.Pause > r.BackPromise })
}

// sameLeader reports whether the struck manager came back before the other one took over.
func (r Report) sameLeader() bool { return r.Switch.To != "" && r.Switch.To == r.Drill.Leader }

// How long is waited, at the most.
const (
	warmUp     = 10 * time.Second // for the first acknowledged writes
	takeover   = 30 * time.Second // for the other manager to lead
	redundancy = 2 * time.Minute  // for the struck one to be taken back
	resumption = 10 * time.Second // after that, for the clients to be served
)

// after is for how long the service is watched once it is back.
const after = time.Second

// Run orders the drill while clients write, and returns when the cluster is redundant
// again. An error says that no drill took place, or that nobody took over.
func Run(ctx context.Context, o Options) (r Report, err error) {
	api, err := client.New(o.API)
	if err != nil {
		return r, err
	}
	defer api.Close()
	st, err := api.Status(ctx)
	if err != nil {
		return r, err
	}
	w, err := watch(ctx, o.API, &st)
	if err != nil {
		return r, err
	}
	defer w.close()
	if err := w.served(ctx); err != nil {
		return r, err
	}
	ordered := time.Now()
	if err := api.Do(ctx, http.MethodPost, "/api/v1/drill", "", httpapi.DrillRequest{Kind: o.Kind, Force: o.Force}, &r.Drill); err != nil {
		return r, err
	}
	if r.Switch, err = w.successor(ctx, r.Drill.Term); err != nil {
		return r, err
	}
	sleep.For(ctx, after)
	if w.full(ctx) {
		r.Redundant = futago.Duration(w.fullSince.Sub(ordered))
	}
	r.Spooled, r.Waiting = w.spooled, w.waiting
	r.Measures, r.Unavailable = w.measures(ctx, ordered)
	if !o.Back || r.Redundant == 0 || r.sameLeader() {
		return r, ctx.Err()
	}
	if st.Promise != nil {
		r.BackPromise = st.Promise.Planned
	}
	ordered = time.Now()
	if err := api.SwitchTo(ctx, "", r.Drill.Leader); err != nil {
		return r, err
	}
	back, err := w.successor(ctx, r.Switch.Term)
	if r.Back = &back; err != nil {
		return r, err
	}
	sleep.For(ctx, after)
	r.measureBack(ctx, w, ordered)
	return r, ctx.Err()
}

func (r *Report) measureBack(ctx context.Context, w *watcher, ordered time.Time) {
	const suffix = ", switching back"
	list, unavailable := w.measures(ctx, ordered)
	for _, m := range list {
		r.BackMeasures = append(r.BackMeasures, Measure{m.What + suffix, m.Pause})
	}
	for _, what := range unavailable {
		r.Unavailable = append(r.Unavailable, what+suffix)
	}
}
