package resource

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource/effect"
)

// Request is how a client asked for a change, and collects what the change has to report.
// It is for one goroutine.
type Request struct {
	DryRun, Force bool
	// Declarative says that the client is a tool that declares the state of each object. A node's removal
	// then takes no other object along.
	Declarative bool
	// CreatesScopes creates the missing scopes that a node lists.
	CreatesScopes bool
	// Merged says that the client sent a patch.
	Merged bool
	// Limited says that the client has a limited role.
	Limited bool
	// Assumed are targets that count as existing.
	Assumed []Target
	// RemovedToo names further objects that a removal takes with it. A calendar stays if it is still used.
	RemovedToo []Target
	// ExpectedAgents are nodes whose agents are about to be installed, so their absence is no warning.
	ExpectedAgents []futago.FacilityID
	// Along are objects to set in the same entry as a change of the repository. Its edit may replace them.
	Along []Objects
	// Beside, if set, is state that is written in the same entry as the change.
	Beside *Records
	// MayWrite refuses a kind whose objects the client may not change by force.
	MayWrite func(Info) error
	// MayRead reports whether the client may read all that a permission covers. Nil allows everything.
	MayRead func(permission string) bool
	// Precondition is evaluated before each attempt, while no other change is in progress.
	Precondition func(context.Context) error
	// Planning is called before each attempt whose precondition holds.
	Planning func(context.Context)
	// Writing is called for each object before it is written.
	Writing func(ctx context.Context, k Kind, name string)
	// Committed is called after the change, while no other change is in progress.
	Committed func(context.Context)
	// HoldsTurn says that no other change of this manager can begin, so the request's changes do not wait.
	HoldsTurn bool

	// Effect, if set, records what the change does.
	Effect *effect.Recorder
	// Notes are the warnings and side effects of the change.
	Notes []string
	// Planned identifies what a dry run would write. It is empty if that is nothing.
	Planned string
}

// Objects are some objects of one kind.
type Objects struct {
	Kind Kind
	Set  []json.RawMessage
}

// Records is a step of a sequence other than that of the configuration.
type Records struct {
	Sequence string
	// Fill is called for each attempt.
	Fill func(record.Reader, *record.Batch) error
}

// Usable returns how much of a shared limit the client may use.
func (r *Request) Usable(limit int64) int64 {
	if r.Limited {
		return limit - limit/5
	}
	return limit
}

// forceAdvice names the way to force a removal, in the client's terms.
func (r *Request) forceAdvice() string {
	if r.Declarative {
		return "set force"
	}
	return "use --force (with --dry-run to see its effects)"
}

// Assumes reports whether a target counts as existing.
func (r *Request) Assumes(t Target) bool { return slices.Contains(r.Assumed, t) }

// Note adds warnings to the reply.
func (r *Request) Note(texts ...string) { r.Notes = append(r.Notes, texts...) }

// Trial returns the request of a dry run on behalf of r. Its notes and effects stay out of r's reply.
func (r *Request) Trial() *Request {
	return &Request{DryRun: true, Assumed: r.Assumed, HoldsTurn: r.HoldsTurn}
}
