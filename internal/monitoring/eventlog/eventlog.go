// Package eventlog follows a Windows event log for the leader, a relay or the host's own agent.
package eventlog

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/run/winrm"
	"github.com/futago/futago/internal/text/compiled"
)

// Bookmark is a position in a Windows event log.
type Bookmark struct {
	winrm.Bookmark
	Log string `json:"log"`
}

// Cursor keeps the bookmark of one monitor on one node.
type Cursor interface {
	// With calls read with the stored bookmark, unless the check must only test its access.
	With(ctx context.Context, read func(Bookmark) error) error
	// Commit stores a bookmark together with the records before it.
	Commit(at Bookmark, records []monitoring.Line) error
}

type eventLog struct {
	*monitoring.EventLog
	cursor Cursor
	until  time.Time // when no further page is begun
	count  int
}

// Remote returns the checker of an event log that is read over WinRM.
func Remote(c *monitoring.EventLog, n *futago.Node, keys resource.Keys, timeout time.Duration, cursor Cursor) monitoring.Checker {
	client, err := winrm.New(n, keys.Open)
	if err != nil {
		return monitoring.Constant(err)
	}
	return func(ctx context.Context) (r monitoring.Result) {
		defer client.Close()
		if err := client.WithShell(ctx, func(s winrm.Shell) (err error) {
			r, err = Check(ctx, c, s.EventLogs(), timeout, cursor)
			return err
		}); err != nil {
			return monitoring.Failure(err)
		}
		return r
	}
}

// Check commits the new records. It uses up to half of the timeout, and leaves any backlog to the next check.
func Check(ctx context.Context, c *monitoring.EventLog, logs winrm.EventLogs, timeout time.Duration, cursor Cursor) (monitoring.Result, error) {
	l := eventLog{EventLog: c, cursor: cursor, until: time.Now().Add(timeout / 2)}
	end, err := logs.LastEvent(ctx, c.Name)
	if err == nil {
		err = cursor.With(ctx, func(at Bookmark) error { return l.read(ctx, logs, at, end) })
	}
	return monitoring.Result{monitoring.Item{}.With("events", float64(l.count))}, err
}

func (l *eventLog) read(ctx context.Context, s winrm.EventLogs, at Bookmark, end winrm.Bookmark) (err error) {
	if !strings.EqualFold(at.Log, l.Name) {
		at = (Bookmark{end, l.Name})
		if l.FromStart {
			at.Bookmark = winrm.Bookmark{}
		}
		err = l.cursor.Commit(at, nil)
	}
	for more := at.Bookmark != end; more && err == nil; {
		page, gap, failed := s.EventsAfter(ctx, l.Name, at.Bookmark)
		if failed != nil || len(page) == 0 && !gap {
			return failed
		}
		at.Bookmark = (winrm.Bookmark{})
		if len(page) > 0 {
			at.Bookmark = page[len(page)-1].Bookmark
		}
		search := compiled.NewSearch(ctx)
		records := l.selected(search, page, gap)
		if search.Err() != nil { // the next check reads the page again
			return search.Err()
		}
		l.count, err = l.count+len(records), l.cursor.Commit(at, records)
		more = at.Record < end.Record && time.Now().Before(l.until)
	}
	return err
}

func (l *eventLog) selected(search *compiled.Search, page []winrm.Event, gap bool) (records []monitoring.Line) {
	add := func(level int, text string) {
		records = append(records, monitoring.Line{
			File: l.Name, Text: monitoring.Clip(text, monitoring.MaxLineBytes), Truncated: len(text) > monitoring.MaxLineBytes, Level: level,
		})
	}
	if gap {
		const warning = 3
		add(warning, "the event log was cleared or overwritten, so records may be missing")
	}
	match, ignore := l.Match.Regexp(), l.Ignore.Regexp()
	for _, r := range page {
		text := fmt.Sprintf("%s %d: %s", r.Source, r.ID, r.Message)
		if l.Selects(r.Level, r.ID) && (match == nil || search.Match(match, text)) && (ignore == nil || !search.Match(ignore, text)) {
			add(r.Level, text)
		}
	}
	return records
}
