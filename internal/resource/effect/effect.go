// Package effect says what a write did to the configuration. The manager records it while it
// commits a plan, the API sends it, and the client receives it.
package effect

import (
	"encoding/json"
	"slices"
)

const (
	// Header has the [Effect] of a successful write.
	Header = "Futago-Effect"
	// MediaType in the Accept header asks for a [Report] in place of the operation's own body.
	MediaType = "application/vnd.futago.report+json"
)

// Effect is what a write does, or in a dry run would do.
type Effect string

// The effects.
const (
	Created   Effect = "created"
	Changed   Effect = "changed"
	Unchanged Effect = "unchanged"
	Removed   Effect = "removed"
)

// The fields that the command line adds to an object which it has set. Input may have them too.
const (
	FieldEffect  = "effect"
	FieldChanges = "changes"
)

// Valid reports whether e is one of the effects.
func (e Effect) Valid() bool {
	return e == Created || e == Changed || e == Unchanged || e == Removed
}

// Report is the reply to a write in the same form for every operation.
type Report struct {
	Effect   Effect          `json:"effect" enum:"created,changed,unchanged,removed" doc:"The same as the header Futago-Effect."`
	DryRun   bool            `json:"dry_run,omitempty" doc:"Nothing was changed."`
	Changes  []Change        `json:"changes" doc:"The objects that differ. It is empty for a repeated Idempotency-Key."`
	Warnings []string        `json:"warnings,omitempty" doc:"The same as the Futago-Warning headers."`
	Losses   []Loss          `json:"losses,omitempty" doc:"What the write ends besides, up to 10,000. The warnings have a line for each kind."`
	Ends     []Ending        `json:"ends,omitempty" doc:"Those lines, with their facts."`
	Result   json.RawMessage `json:"result,omitempty" doc:"The operation's own body, if it has one."`
}

// Object names a configuration object.
type Object struct {
	Kind string `json:"kind" doc:"The collection, as in its path."`
	Name string `json:"name"`
}

// Change is what a write does to one object.
type Change struct {
	Object
	Effect Effect  `json:"effect" enum:"created,changed,removed"`
	Fields []Field `json:"fields,omitempty" doc:"The fields that differ, with secrets masked."`
}

// Recorder collects what one request does. It is for one goroutine.
type Recorder struct {
	// Subject is the object in the request's path. It is zero if there is none.
	Subject Object
	// WantsFields asks for the fields of each change, which is costly for a large import.
	WantsFields bool

	// Report has no Effect until something is recorded.
	Report Report
}

// Judge returns the effect of a request that makes these changes. It is that on the subject, so that
// a new node is created although its scopes change too. Without a subject it is what all have in common.
func (r *Recorder) Judge(changes []Change) Effect {
	if len(changes) == 0 {
		return Unchanged
	}
	own := slices.IndexFunc(changes, func(c Change) bool { return c.Object == r.Subject })
	if own >= 0 {
		return changes[own].Effect
	}
	mixed := slices.ContainsFunc(changes, func(c Change) bool { return c.Effect != changes[0].Effect })
	if mixed || r.Subject != (Object{}) {
		return Changed
	}
	return changes[0].Effect
}

// Record adds the changes of a plan that was committed, or that passed a dry run.
func (r *Recorder) Record(changes []Change, dryRun bool) {
	r.Report.Changes = append(r.Report.Changes, changes...)
	r.Report.Effect = r.Judge(r.Report.Changes)
	r.Report.DryRun = dryRun
}
