package monitors

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/compiled"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/record"
	"github.com/futago/futago/internal/winrm"
)

// bookmarks has the position in a Windows event log, by target. It commits with the events
// before it, so a failover neither loses nor repeats one.
const bookmarks record.Class[bookmark] = "monitor bookmark"

type bookmark struct {
	winrm.Bookmark
	Log string `json:"log"`
}

var eventSeverities = map[int]futago.Severity{1: futago.SeverityCritical, 2: futago.SeverityError, 3: futago.SeverityWarning, 5: futago.SeverityDebug}

func (e *Engine) eventLogChecker(in *instance) monitoring.Checker {
	client, err := winrm.New(in.host, e.o.Keys.Open)
	if err != nil {
		return monitoring.Constant(err)
	}
	return func(ctx context.Context) monitoring.Result {
		defer client.Close()
		var count int
		if err := client.WithShell(ctx, func(s winrm.Shell) (err error) {
			count, err = e.readEventLog(ctx, in, s)
			return err
		}); err != nil {
			return monitoring.Failure(err)
		}
		return monitoring.Result{monitoring.Item{}.With("events", float64(count))}
	}
}

// readEventLog uses up to half of the timeout, and leaves any backlog to the next check.
func (e *Engine) readEventLog(ctx context.Context, in *instance, s winrm.Shell) (count int, _ error) {
	log, c, start := in.definition.EventLog, e.config.Load(), time.Now()
	end, err := s.LastEvent(ctx, log.Name)
	if err != nil || c.find(in.target) != in { // a test or job only checks access
		return 0, err
	}
	if _, busy := e.reporting.LoadOrStore(in.target, true); busy { // with the previous definition
		return 0, nil
	}
	defer e.reporting.Delete(in.target)
	at, _, err := bookmarks.Get(ctx, c.records, in.String())
	if err == nil && !strings.EqualFold(at.Log, log.Name) {
		if at = (bookmark{end, log.Name}); log.FromStart {
			at.Bookmark = winrm.Bookmark{}
		}
		err = e.commitBookmark(in, at, nil)
	}
	for more := at.Bookmark != end; more && err == nil; {
		page, gap, failed := s.EventsAfter(ctx, log.Name, at.Bookmark)
		if failed != nil || len(page) == 0 && !gap {
			return count, failed
		}
		if at.Bookmark = (winrm.Bookmark{}); len(page) > 0 {
			at.Bookmark = page[len(page)-1].Bookmark
		}
		search := compiled.NewSearch(ctx)
		events := e.eventsOf(search, in, page, gap)
		if search.Err() != nil { // the next check reads the page again
			return count, search.Err()
		}
		count, err = count+len(events), e.commitBookmark(in, at, events)
		more = at.Record < end.Record && time.Since(start) < in.policy.TimeLimit()/2
	}
	return count, err
}

func (e *Engine) eventsOf(search *compiled.Search, in *instance, page []winrm.Event, gap bool) (events []record.Event) {
	log := in.definition.EventLog
	add := func(level int, text string) {
		event := lineEvent(&monitoring.Entry{
			Monitor: in.monitor, Node: in.node, At: e.env.Now(),
			Line: &monitoring.Line{File: log.Name, Text: text, Truncated: len(text) > monitoring.MaxLineBytes},
		})
		if severity, ok := eventSeverities[level]; ok {
			event.Severity = severity
		}
		events = append(events, event)
	}
	if gap {
		const warning = 3
		add(warning, "the event log was cleared or overwritten, so records may be missing")
	}
	match, ignore := log.Match.Regexp(), log.Ignore.Regexp()
	for _, r := range page {
		text := fmt.Sprintf("%s %d: %s", r.Source, r.ID, r.Message)
		if log.Selects(r.Level, r.ID) && (match == nil || search.Match(match, text)) && (ignore == nil || !search.Match(ignore, text)) {
			add(r.Level, text)
		}
	}
	return events
}

func (e *Engine) commitBookmark(in *instance, at bookmark, events []record.Event) error {
	var b record.Batch
	if err := bookmarks.Put(&b, in.String(), at); err != nil || e.config.Load().find(in.target) == nil {
		return err
	}
	return e.o.Alerts.Submit(e.term, alert.Input{Writes: b.Writes, Events: events})
}

// pruneBookmarks deletes the bookmarks that no monitor uses.
func (e *Engine) pruneBookmarks(ctx context.Context, c *config) error {
	docs, err := c.records.Scan(ctx, string(bookmarks), record.Range{})
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, d := range docs {
		monitor, node, _ := strings.Cut(d.Name, "/")
		if in := c.find(target{monitor, futago.FacilityID(node)}); in == nil || in.definition.EventLog == nil {
			e.writes = append(e.writes, record.Doc{Class: string(bookmarks), Name: d.Name})
		}
	}
	return err
}
