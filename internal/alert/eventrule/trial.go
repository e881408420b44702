package eventrule

import (
	"cmp"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/compiled"
)

// Draft asks what rules would have done with stored events.
type Draft struct {
	Rules  []Rule    `json:"rules" minItems:"1" maxItems:"1000"`
	From   time.Time `json:"from,omitzero" required:"false" doc:"Skip events that arrived before this time."`
	Events uint64    `json:"events,omitempty" maximum:"1000000" doc:"How many of the newest events to read. Default: 100000."`
	Limit  int       `json:"limit,omitempty" minimum:"0" maximum:"1000" doc:"How many of the newest findings to return. Default: 50."`
}

// Report is the result of a trial.
type Report struct {
	Scanned  int       `json:"scanned"`
	Matched  int       `json:"matched" doc:"Events that a draft matched."`
	Findings []Finding `json:"findings" doc:"Oldest first."`
	Complete bool      `json:"complete" doc:"False if the time limit was reached before the newest event."`
	Warnings []string  `json:"warnings,omitzero" doc:"Why a draft will probably not work as meant."`
}

// Finding is a match of a draft, or an absence.
type Finding struct {
	Event uint64    `json:"event,omitempty"`
	At    time.Time `json:"at"`
	alert.Subject
	Effect  string `json:"effect" doc:"A priority, counted, ignored, discarded, superseded, already over, or the rule that shadows the draft."`
	Message string `json:"message"`
}

// Trial runs drafts among the stored rules, and raises nothing.
type Trial struct {
	drafts, all *Set
	state       *State
	limit       int
	swept       time.Time
	report      Report
	allowance   compiled.Allowance
}

// NewTrial enables the drafts. Each replaces the stored rule of its name.
func NewTrial(c Config, d Draft) (t *Trial, err error) {
	stored := slices.Clone(c.Rules)
	c.Rules, c.Starts = nil, nil
	for _, r := range d.Rules {
		if err := Check(r, c.Names); err != nil {
			return nil, err
		}
		if r.On != "" {
			if _, err := c.Nodes.Origins(r.On); err != nil {
				return nil, err
			}
		}
		if r.Calendar != "" && c.Calendars[r.Calendar] == nil {
			return nil, futago.Errorf(futago.CodeInvalid, "rule %q: calendar %q does not exist", r.Name, r.Calendar)
		}
		r.Disabled = false
		draft, err := Compile(r)
		if err != nil {
			return nil, err
		}
		c.Rules = append(c.Rules, draft)
	}
	t = &Trial{state: newState(), limit: cmp.Or(d.Limit, 50), report: Report{Findings: []Finding{}, Warnings: warnings(d.Rules)}}
	if t.drafts, err = NewSet(c); err != nil {
		return nil, err
	}
	c.Rules = append(c.Rules, slices.DeleteFunc(stored, func(r *Compiled) bool { return t.drafts.byName[r.Name] != nil })...)
	t.all, err = NewSet(c)
	return t, err
}

// Add tries the next event.
func (t *Trial) Add(o Occurrence) {
	t.advance(o.At)
	t.report.Scanned++
	hits := t.match(t.drafts, o)
	if hits == nil {
		return
	}
	t.report.Matched++
	all := t.match(t.all, o)
	for _, h := range hits {
		i := slices.IndexFunc(all, func(w Hit) bool { return w.wins() && w.rule.Set == h.rule.Set && w.Node == h.Node && w.Name != h.Name })
		switch {
		case h.wins() && i >= 0:
			t.found(h.Signal, o.At, "shadowed by "+all[i].Name)
		case h.rule.Discard && t.all.discards(o.Trap, all):
			t.found(h.Signal, o.At, effectDiscarded)
		default:
			t.found(h.Signal, o.At, t.state.Apply(h))
		}
	}
	t.state.discard()
}

// match lists each rule that takes too long as a finding.
func (t *Trial) match(s *Set, o Occurrence) []Hit {
	hits := s.Match(o, &t.allowance)
	for _, name := range t.allowance.TakeSkipped() {
		t.found(alert.Signal{Source: alert.FromRule, Name: name, Event: o.Event, Message: "the pattern takes too long for this event"}, o.At, "skipped")
	}
	return hits
}

// advance finds the absences up to a time.
func (t *Trial) advance(now time.Time) {
	for again := now.Sub(t.swept) >= time.Second; again; t.state.discard() {
		t.swept = now
		t.state.awaitAll(t.drafts, now)
		for _, s := range t.state.signals {
			if tally := t.state.tallies[s.Subject]; tally != nil {
				t.found(s, tally.Waiting.Add(t.drafts.byName[s.Name].Absent.D()), string(s.Priority))
			}
		}
		again = t.state.Full()
	}
}

func (t *Trial) found(s alert.Signal, at time.Time, effect string) {
	list := append(t.report.Findings, Finding{s.Event, at.UTC(), s.Subject, effect, s.Message[:min(len(s.Message), alert.MaxText)]})
	t.report.Findings = list[max(len(list)-t.limit, 0):]
}

// Report ends the trial. It is complete if every event up to now was added.
func (t *Trial) Report(now time.Time, complete bool) Report {
	t.report.Complete = complete
	if complete {
		t.advance(now)
	}
	return t.report
}
