// Package timeline merges what happened on a node, in a scope or at the site into one list.
// It stores nothing: each kind of entry comes from its own record.
package timeline

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventnote"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource/retention"
)

// Path is the REST path.
const Path = "/api/v1/timeline"

// Kind is the kind of an entry.
type Kind string

// The kinds.
const (
	Alert    Kind = "alert"
	Note     Kind = "note"
	Silence  Kind = "silence"
	Change   Kind = "change"
	Job      Kind = "job"
	Failover Kind = "failover"
	Log      Kind = "log"
)

// Kinds lists them all.
var Kinds = []Kind{Alert, Note, Silence, Change, Job, Failover, Log}

// Entry is one thing that happened.
type Entry struct {
	At      time.Time    `json:"at"`
	Kind    Kind         `json:"kind" enum:"alert,note,silence,change,job,failover,log"`
	Node    string       `json:"node,omitempty"`
	Who     string       `json:"who,omitempty"`
	Subject string       `json:"subject,omitempty" doc:"The alert's name, the object, the job unit or the new leader."`
	State   string       `json:"state,omitempty" doc:"An alert's priority, a change's effect, a job's result or a log line's severity."`
	Text    string       `json:"text,omitempty"`
	Fact    *futago.Fact `json:"fact,omitempty" doc:"What the text says, for programs."`
	Diff    []string     `json:"diff,omitempty" doc:"A unified diff of the object as YAML."`

	Alert   uint64       `json:"alert,omitempty"`
	Open    bool         `json:"open,omitzero" doc:"The alert is still open."`
	Source  alert.Source `json:"source,omitempty" doc:"What raised the alert."`
	Event   uint64       `json:"event,omitempty"`
	Session string       `json:"session,omitempty"`
	Run     string       `json:"run,omitempty"`

	// The rest is for the console.

	// Edit describes a change, and Parts are the changes of one request; see [Query.ByRequest].
	Edit  Edit    `json:"-"`
	Parts []Entry `json:"-"`
	// Change is set on each part, which has no Diff. On other entries, Diff replaces it.
	Change *access.Change `json:"-"`
	// Affects says that a change affects the check or job of the alert; see [Query.Related].
	Affects bool `json:"-"`
	// ByHand says that an operator has resolved the alert.
	ByHand bool `json:"-"`
}

// Page is a period's entries, newest first.
type Page struct {
	From    time.Time `json:"from"`
	To      time.Time `json:"to" doc:"Exclusive."`
	Entries []Entry   `json:"entries"`
	Older   time.Time `json:"older,omitzero" doc:"The page is full. The next one has this as its to."`
	// Incomplete kinds do not end the page, because log lines would crowd out all else.
	Incomplete []Kind       `json:"incomplete,omitempty" doc:"The kinds of which the period may have more entries than were read."`
	Gap        *futago.Fact `json:"gap,omitzero" doc:"Says that the period begins before its history is complete."`
}

// Source is what a reader's role may see. A nil function has nothing.
type Source struct {
	Nodes *node.Index
	// Reader is the caller's name.
	Reader string
	Now    time.Time
	// Horizons say from when each record is complete.
	Horizons retention.Horizons

	Alerts   func(context.Context, alert.Query) (alert.Page, error)
	Alert    func(context.Context, uint64) (alert.Alert, error)
	Silences func(context.Context, record.Range) ([]alert.Silence, error)
	// Units are those of the whole site. They only decide which triggers concern a node.
	Units func(context.Context, record.Range) ([]futago.JobUnitHead, error)
	// Audit is the whole trail. Shown returns a change as the reader may see it, if at all.
	Audit    func(context.Context, access.Query) (access.Page, error)
	Shown    func(access.Change) (access.Change, bool)
	Sessions func(context.Context, futago.SessionQuery) (futago.SessionPage, error)
	Runs     func(context.Context, futago.RunQuery) (futago.RunPage, error)
	Switches func(ctx context.Context, before uint64, limit int) ([]futago.Switch, error)
	Events   func(context.Context, futago.EventQuery) (futago.EventPage, error)
	// Notes are those of all events. Event refuses one that the reader may not see.
	Notes func(context.Context, record.Range) ([]eventnote.Note, error)
	Event func(context.Context, uint64) (futago.Event, error)
}

// Limits.
const (
	defaultLimit = 200
	maxPages     = 11  // read from one record
	maxLogLines  = 100 // on one page
	maxDiffLines = 200
	maxParts     = 4000 // changed objects after which a page of requests ends
)

// builder collects the entries of one page.
type builder struct {
	Source
	selection
	Page
	limit int
	// units run on the timeline's nodes.
	units map[string]bool
	// floor is the time before which no entry can be on the page any more.
	floor time.Time
}

// Read returns a page of the timeline.
func Read(ctx context.Context, s Source, q Query) (Page, error) {
	b := &builder{Source: s, Entries: []Entry{}, limit: cmp.Or(q.Limit, defaultLimit)}
	if err := b.choose(ctx, q); err != nil {
		return Page{}, err
	}
	b.floor = b.From
	// The changes come before the silences, because they show the former scopes.
	for _, read := range []func(context.Context) error{b.readAlerts, b.readChanges, b.readSilences, b.readJobs, b.readFailovers, b.readLog, b.readEventComments} {
		if err := read(ctx); err != nil {
			return Page{}, err
		}
	}
	if b.unregistered && !b.hasEntryOf(b.on) {
		return Page{}, futago.Errorf(futago.CodeNotFound, "there is no node or scope %q", b.on)
	}
	b.Gap = b.Horizons.Gap(b.From, b.histories()...)
	slices.Reverse(b.Entries) // of an alert's lines with one time, the last is the newest
	slices.SortStableFunc(b.Entries, func(x, y Entry) int { return y.At.Compare(x.At) })
	if b.focus == nil {
		b.cut(b.pageLimit())
	} else {
		b.keepNearest(b.limit)
	}
	b.describe(b.Entries)
	return b.Page, nil
}

// trim drops the entries that cannot be on the page, whatever else is read. It keeps those of
// one older time, from which cut learns that there is another page.
func (b *builder) trim() {
	limit := b.pageLimit()
	if len(b.Entries) <= limit {
		return
	}
	if b.focus != nil {
		b.keepNearest(b.limit)
		return
	}
	times := make([]time.Time, len(b.Entries))
	for i := range b.Entries {
		times[i] = b.Entries[i].At
	}
	slices.SortFunc(times, func(x, y time.Time) int { return y.Compare(x) })
	older := slices.IndexFunc(times, times[limit-1].After)
	if older >= 0 {
		b.floor = times[older]
		b.Entries = slices.DeleteFunc(b.Entries, func(e Entry) bool { return e.At.Before(b.floor) })
	}
}

// pageLimit returns how many entries the page can have. Requests that changed many objects end it early.
func (b *builder) pageLimit() int {
	if !b.byRequest || b.focus != nil {
		return b.limit
	}
	newestFirst := make([]*Entry, len(b.Entries))
	for i := range b.Entries {
		newestFirst[i] = &b.Entries[i]
	}
	slices.SortFunc(newestFirst, func(x, y *Entry) int { return y.At.Compare(x.At) })
	parts := 0
	for i, e := range newestFirst {
		parts += len(e.Parts)
		if parts >= maxParts {
			return min(i+1, b.limit)
		}
	}
	return b.limit
}

// cut ends the page between two times.
func (b *builder) cut(limit int) {
	for limit < len(b.Entries) && b.Entries[limit].At.Equal(b.Entries[limit-1].At) {
		limit++
	}
	if limit < len(b.Entries) {
		b.Entries, b.Older = b.Entries[:limit], b.Entries[limit-1].At
	}
}

// keepNearest keeps the alert's own history, and the other entries that are closest to its start.
func (b *builder) keepNearest(limit int) {
	if len(b.Entries) <= limit {
		return
	}
	distance := func(e *Entry) time.Duration {
		if e.Alert == b.focus.ID {
			return 0
		}
		return e.At.Sub(b.focus.Since).Abs()
	}
	distances := make([]time.Duration, len(b.Entries))
	for i := range b.Entries {
		distances[i] = distance(&b.Entries[i])
	}
	slices.Sort(distances)
	farthest := distances[limit-1]
	ties := limit - slices.Index(distances, farthest) // the slots that nearer entries leave
	b.Entries = slices.DeleteFunc(b.Entries, func(e Entry) bool {
		if e.Alert == b.focus.ID {
			return false
		}
		near := distance(&e) < farthest
		if distance(&e) == farthest && ties > 0 {
			near = true
			ties--
		}
		if !near {
			b.missed(e.Kind)
		}
		return !near
	})
}

func (b *builder) within(t time.Time) bool { return !t.Before(b.From) && t.Before(b.To) }

func (b *builder) add(e Entry) {
	ofOtherNode := b.unregistered && e.Alert != 0 && e.Node != string(b.on)
	if b.wants(e.Kind) && b.within(e.At) && !ofOtherNode && !b.unrelated(&e) {
		b.Entries = append(b.Entries, e)
	}
}

func (b *builder) missed(kinds ...Kind) {
	for _, k := range kinds {
		if b.wants(k) && !slices.Contains(b.Incomplete, k) {
			b.Incomplete = append(b.Incomplete, k)
		}
	}
}

// firstPage is how much is read of a record at first. That raises the floor, which bounds all further pages.
func (b *builder) firstPage() int { return min(b.limit+1, futago.MaxPage) }

// pages calls read until that reports the end, and otherwise marks the kinds as incomplete.
func (b *builder) pages(read func() (more bool, _ error), kinds ...Kind) error {
	if !slices.ContainsFunc(kinds, b.wants) {
		return nil
	}
	for range maxPages {
		more, err := read()
		b.trim()
		if err != nil || !more {
			return err
		}
	}
	b.missed(kinds...)
	return nil
}
