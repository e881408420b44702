package futago

import (
	"fmt"
	"strings"
	"time"
)

// RunState is how far a run has come.
type RunState string

// The states of a run. All but the first two are final.
const (
	// RunStateOrdered: the node's agent has not asked for the start yet.
	RunStateOrdered RunState = "ordered"
	// RunStateGranted: an agent was allowed to start it, and has not reported the end.
	RunStateGranted RunState = "granted"
	// RunStateEnded: it ran to its end, which the result describes.
	RunStateEnded RunState = "ended"
	// RunStateExpired: no agent asked for the start in time.
	RunStateExpired RunState = "expired"
	// RunStateRefused: the agent did not start it; the result's Detail says why.
	RunStateRefused RunState = "refused"
	// RunStateStopped: a stop was ordered before it was started.
	RunStateStopped RunState = "stopped"
	// RunStateIndeterminate: it may or may not have run, or be running still.
	RunStateIndeterminate RunState = "indeterminate"
)

// Over reports whether the state is final.
func (s RunState) Over() bool { return s != RunStateOrdered && s != RunStateGranted }

// RunBatch orders one thing on any number of nodes: one run on each.
type RunBatch struct {
	// Name is used once and for ever. It has 1 to 128 characters: letters, digits and
	// . _ @ ~ -, a letter or digit first.
	Name string `json:"name"`
	// Order is for all nodes. Each run gets it with its own name in Run.
	Order RunOrder `json:"order"`
	// StartBefore is when an agent that asks for the start is too late.
	StartBefore time.Time `json:"start_before"`
	// Timeout is how long each run may last before the leader stops it. Jobs have their own.
	Timeout Duration `json:"timeout,omitzero" since:"9"`
	// OrderedAt and OrderedBy are filled in by the log.
	OrderedAt time.Time `json:"ordered_at,omitzero"`
	OrderedBy string    `json:"ordered_by,omitempty"`
	// First is the id of its first run, by which the database knows it.
	First uint64 `json:"-"`
}

// RunName returns the name of the batch's run on a node: BATCH:NODE.
func (b *RunBatch) RunName(node FacilityID) string { return b.Name + ":" + string(node) }

// CutRunName is the inverse of [RunBatch.RunName]. For the name of a batch, node is "".
func CutRunName(name string) (batch string, node FacilityID) {
	batch, n, _ := strings.Cut(name, ":")
	return batch, FacilityID(n)
}

// Run is one command on one node, from the order to the end.
type Run struct {
	// ID rises in the order of the log. See [RunID].
	ID       uint64     `json:"id"`
	Name     string     `json:"name"`
	Facility FacilityID `json:"facility"`
	State    RunState   `json:"state"`
	Batch    RunBatch   `json:"batch"`
	RunRecord
	Progress
}

// RunRecord is what became of a run after it was ordered. Times are of the managers'
// clocks, except in results.
type RunRecord struct {
	// Request, Instance and Agent are those of the [RunStart] that was granted, the only one.
	Request   string    `json:"request,omitempty"`
	Instance  string    `json:"instance,omitempty"`
	Agent     string    `json:"agent,omitempty"`
	GrantedAt time.Time `json:"granted_at,omitzero"`
	Stop      *RunStop  `json:"stop,omitempty"`
	EndedAt   time.Time `json:"ended_at,omitzero"`
	// Result is nil while the run is not over, and where no agent has reported one.
	Result *RunResult `json:"result,omitempty"`
	// Evidence is the first result that counted for nothing: it came after the end, or
	// from an agent that was not allowed to start the run.
	Evidence *RunResult `json:"evidence,omitempty"`
}

// stopMargin allows for the time that a start takes, and for a difference between clocks.
const stopMargin = 2 * time.Second

// CutShort reports whether a run has exited with 0 after a stop may have reached it, so its work may be unfinished.
// That is not so if only its result was late, by both of the agent's clocks.
func (r *RunRecord) CutShort() bool {
	res := r.Result
	if r.Stop == nil || res == nil || res.End != RunExited || res.ExitCode != 0 {
		return false
	}
	safelyBefore := r.Stop.At.Add(-stopMargin)
	endedBefore := !res.EndedAt.IsZero() && res.EndedAt.Before(safelyBefore)
	elapsedBefore := r.GrantedAt.Add(res.Elapsed.D()).Before(safelyBefore)
	return !endedBefore || !elapsedBefore
}

// RunStop is the first stop that was ordered of a run, or one by force.
type RunStop struct {
	// ID numbers the order for the agent as [Run.ID] does that of the start.
	ID uint64    `json:"id"`
	At time.Time `json:"at"`
	By string    `json:"by"`
	// Force gave the run up without its agent.
	Force bool `json:"force,omitempty"`
}

// RunsPerEntry is how many ids one entry of the log can give out.
const RunsPerEntry = 1 << 20

// RunID makes an id of the number of a log entry and a count within it, which is less
// than [RunsPerEntry].
func RunID(entry, count uint64) uint64 { return entry*RunsPerEntry + count }

// Topic returns the order that the run's agent has not acted on yet, and whether there
// is one.
func (r *Run) Topic() (Topic, bool) {
	t := Topic{Facility: r.Facility}
	id := r.ID
	switch {
	case r.State == RunStateOrdered:
		o := r.Batch.Order
		o.Run = r.Name
		t.Run = &o
	case r.State == RunStateGranted && r.Stop != nil:
		id = r.Stop.ID
		t.Stop = &StopOrder{Run: r.Name}
	default:
		return Topic{}, false
	}
	t.Number = fmt.Sprintf("%d.%d", id/RunsPerEntry, id%RunsPerEntry)
	return t, true
}

// RunQuery selects runs. The zero value selects the newest.
type RunQuery struct {
	Batch    string
	Facility FacilityID
	State    RunState
	// Before is a cursor: runs with a smaller id, 0 for all.
	Before uint64
	Limit  int // 1 to [MaxPage], default 100
}

// RunPage is a part of the runs, the newest first. They come without scripts and output.
type RunPage struct {
	Runs []Run `json:"runs"`
	// Next is the cursor of the next page, 0 on the last one.
	Next uint64 `json:"next,omitempty"`
}

// The streams of a run.
const (
	Stdout = "stdout"
	Stderr = "stderr"
)

// Output is what became of one stream of a run.
type Output struct {
	Size uint64 `json:"size"` // in bytes, all of it
	// Tail is its end, as written: any bytes at all.
	Tail []byte `json:"tail,omitempty"`
}

// OutputPart is a part of a run's output that somebody follows.
type OutputPart struct {
	Run    string `json:"run"`
	Stream string `json:"stream"` // [Stdout] or [Stderr]
	Offset uint64 `json:"offset"`
	Data   []byte `json:"data"`
	Last   bool   `json:"last,omitempty"` // nothing follows in this stream
	// Order is the number of the topic by which the agent sends it.
	Order string `json:"order,omitempty"`
}

// OutputPlace is a place in a run's output: how many bytes of each stream are before it.
type OutputPlace struct {
	Stdout uint64 `json:"stdout"`
	Stderr uint64 `json:"stderr"`
}

// Of returns how many bytes of a stream are before the place.
func (o *OutputPlace) Of(stream string) *uint64 {
	if stream == Stderr {
		return &o.Stderr
	}
	return &o.Stdout
}

// Pass moves the place behind a part, whose Data and Offset become those of what was not
// before the place already. It returns how many bytes are missing in front of that.
func (o *OutputPlace) Pass(p *OutputPart) (gap uint64) {
	at := o.Of(p.Stream)
	if p.Offset > *at {
		gap = p.Offset - *at
	} else {
		p.Data = p.Data[min(*at-p.Offset, uint64(len(p.Data))):]
		p.Offset = *at
	}
	*at = p.Offset + uint64(len(p.Data))
	return gap
}

// Kept returns what the result has of both streams, as parts of them.
func (r *RunResult) Kept() []OutputPart {
	part := func(stream string, o Output) OutputPart {
		return OutputPart{Run: r.Run, Stream: stream, Offset: o.Size - min(o.Size, uint64(len(o.Tail))), Data: o.Tail, Last: true}
	}
	return []OutputPart{part(Stdout, r.Stdout), part(Stderr, r.Stderr)}
}

// RunNews is what those who follow a run hear of it: that it is in another state, or a
// part of its output.
type RunNews struct {
	State RunState    `json:"state,omitempty"`
	Part  *OutputPart `json:"part,omitempty"`
}
