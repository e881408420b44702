package console

import (
	"context"
	"encoding/csv"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/event/community"
	"github.com/futago/futago/internal/event/trapview"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/text/lazy"
)

// The histogram and the CSV file cover the newest events of a search, up to these limits.
const (
	histogramEvents = 5000
	histogramBars   = 60
	histogramLimit  = 2 * time.Second
	csvEvents       = 100_000
	csvLimit        = 50 * time.Second
)

// eachEvent visits the events of a search, newest first, and reports whether those were all.
func (c *console) eachEvent(ctx context.Context, q futago.EventQuery, limit int, visit func(futago.Event) error) (all bool, err error) {
	for q.Limit, q.Before = futago.MaxPage, 0; limit > 0; {
		page, err := c.o.Services.Events.Events(ctx, q)
		for i := 0; err == nil && i < len(page.Events); i++ {
			err = visit(page.Events[i])
		}
		if err != nil || page.Next == 0 {
			return err == nil, err
		}
		q.Before, limit = page.Next, limit-len(page.Events)
	}
	return false, nil
}

// CSV links to the file of this search.
func (f form) CSV() string {
	_, query, _ := strings.Cut(f.link(0), "?")
	return "/events.csv?" + query
}

func (c *console) eventsCSV(w http.ResponseWriter, r *http.Request, who Caller) error {
	q, err := formOf(r.URL.Query()).query(c.localNow(r))
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(r.Context(), csvLimit)
	defer cancel()
	out, started := csv.NewWriter(w), false
	out.UseCRLF = true
	start := func() {
		if !started {
			started = true
			w.Header().Set("Content-Type", "text/csv; charset=utf-8")
			w.Header().Set("Content-Disposition", `attachment; filename="events.csv"`)
			fmt.Fprint(w, trapview.CSVHeader)
		}
	}
	_, err = c.eachEvent(ctx, q, csvEvents, func(e futago.Event) error {
		start()
		e = community.Event(who.Role, e)
		if e.Trap.SNMP == nil {
			return out.Write(trapview.CSVRow(&e, ""))
		}
		rows, err := c.eventRows(ctx, who, e)
		if err != nil {
			return err
		}
		return out.Write(trapview.CSVRow(&e, rows[0].Note.Named))
	})
	if err != nil && started {
		panic(http.ErrAbortHandler) // so that a part of the file is not taken for all of it
	} else if err == nil {
		start()
		out.Flush()
	}
	return err
}

type histogram struct {
	Bars         []histogramBar
	From, To     time.Time
	Step         time.Duration
	Total, Top   int
	All, Several bool
}

type histogramBar struct {
	At            time.Time
	Count, Severe int
	Link          string
}

func newHistogram(f form, events []futago.Event) (h histogram) {
	h.From, h.To = events[0].At, events[0].At
	for i := range events {
		if at := events[i].At; at.Before(h.From) {
			h.From = at
		} else if at.After(h.To) {
			h.To = at
		}
	}
	steps := []time.Duration{time.Second, 5 * time.Second, 15 * time.Second, time.Minute, 5 * time.Minute, 15 * time.Minute, time.Hour, 6 * time.Hour}
	h.Step = (h.To.Sub(h.From) / histogramBars).Truncate(24*time.Hour) + 24*time.Hour
	for _, step := range steps {
		if h.To.Sub(h.From)/step < histogramBars {
			h.Step = min(h.Step, step)
		}
	}
	h.From, h.Total = h.From.Truncate(h.Step), len(events)
	for at := h.From; !at.After(h.To); at = at.Add(h.Step) {
		f.From, f.To = at.UTC().Format(time.RFC3339), at.Add(h.Step).UTC().Format(time.RFC3339)
		h.Bars = append(h.Bars, histogramBar{At: at, Link: f.link(0)})
	}
	for i := range events {
		bar := &h.Bars[events[i].At.Sub(h.From)/h.Step]
		bar.Count++
		if events[i].Trap.Severity <= futago.SeverityError {
			bar.Severe++
		}
		h.Top = max(h.Top, bar.Count)
	}
	h.To, h.Several = h.From.Add(time.Duration(len(h.Bars))*h.Step), len(h.Bars) > 1
	return h
}

// histogramPart is empty for an invalid search, because the table shows the error.
func (c *console) histogramPart(w http.ResponseWriter, r *http.Request, _ Caller) error {
	ctx, cancel := context.WithTimeout(r.Context(), histogramLimit)
	defer cancel()
	f, h, now := formOf(r.URL.Query()), histogram{}, c.localNow(r)
	if q, err := f.query(now); err == nil {
		var events []futago.Event
		q.Outline = true
		all, _ := c.eachEvent(ctx, q, histogramEvents, func(e futago.Event) error { // after an error, it shows what was read
			events = append(events, futago.Event{At: e.At.Truncate(time.Second).In(now.Location()), Trap: futago.Trap{Severity: e.Trap.Severity}})
			return nil
		})
		if len(events) > 0 {
			h = newHistogram(f, events)
			h.All = all
		}
	}
	c.write(w, http.StatusOK, templatesOf("live"), "histogram", h)
	return nil
}

// RuleLink leads to the form of a new rule that matches the event and others that differ in their numbers and dates.
func (e eventRow) RuleLink() string {
	t := &e.Trap
	match := eventrule.Match{Kinds: []futago.Kind{t.Kind}}
	if t.SNMP != nil {
		match.Trap = t.SNMP.TrapOID
	} else {
		line, _, _ := strings.Cut(monitoring.Clip(t.Message, 200), "\n")
		match.Pattern = patternOf(line)
	}
	return newRuleLink(eventrule.Rule{Name: fmt.Sprint("event-", e.ID), Event: match, Expire: futago.Duration(time.Hour)})
}

var (
	// ciscoHeader is the counter, name and time before a mnemonic, which a relay leaves in the message.
	ciscoHeader = lazy.MustCompile(`^[^%]*: ?(%[A-Z\d_]+(-[A-Z\d_]+)*-\d-[A-Z\d_]+)`)
	clockTime   = lazy.MustCompile(`\d:\d\d`)
	dateWord    = lazy.MustCompile(`\b(Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec|Mon|Tue|Wed|Thu|Fri|Sat|Sun)\b`)
	// variablePart is a number that says how something ended, a UUID, a hexadecimal ID, or any other number.
	variablePart = lazy.MustCompile(`(?i)(\b(?:code|status|errno|error|exit|exited with|signal|rc|returned|HTTP)[ =:#]+-?\d+\b)|` +
		`\b([\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12})\b|\b(0x[\da-f]+|[\da-f]{7,})\b|\d+`)
)

// patternOf returns a pattern that matches a line whatever its IDs, numbers and date are. A status or exit code stays.
func patternOf(line string) eventrule.Pattern {
	line = ciscoHeader().ReplaceAllString(line, "$1")
	pattern := regexp.QuoteMeta(line)
	if clockTime().MatchString(line) {
		pattern = dateWord().ReplaceAllLiteralString(pattern, `\w+`)
		pattern = strings.NewReplacer(`\w+  `, `\w+ +`, `\w+ `, `\w+ +`).Replace(pattern) // a day of one digit is padded
	}
	return eventrule.Pattern(variablePart().ReplaceAllStringFunc(pattern, generalised))
}

// generalised returns the pattern for one match of variablePart.
func generalised(part string) string {
	groups := variablePart().FindStringSubmatch(part)
	outcome, uuid, id := groups[1], groups[2], groups[3]
	switch {
	case outcome != "":
		return outcome + `\b`
	case uuid != "":
		return `[\da-fA-F-]{36}`
	case id == "":
		return `\d+`
	case strings.ContainsAny(id, "0123456789"):
		return `[\da-fA-Fx]+`
	}
	return id // a word such as "defaced"
}
