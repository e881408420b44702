package expiry_test

import (
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventnote"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
)

func TestSimSizeLimit(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		s.Set(retention.Policies, `{"name":"default","events":{"max_mib":3}}`)
		for range 40 { // 10 MiB
			batch := make([]string, 64)
			for i := range batch {
				noise := make([]byte, 4000)
				for j := range noise {
					noise[j] = '!' + byte(s.Rand.UintN(15))
				}
				batch[i] = string(noise)
			}
			s.Syslog(batch...)
			time.Sleep(250 * time.Millisecond)
		}
		for _, r := range []*task.Replica{s.Replica(), s.Standby()} {
			s.Await("the file to shrink", func() error {
				fi, err := os.Stat(r.Store.Path())
				s.Must(err)
				left, err := s.Leader().Enforcer().Purge(s.Context(), r, retention.PurgeRequest{Before: time.Now(), DryRun: true})
				if err == nil && (fi.Size() > 5<<20 || left.Events < 100 || left.Events > 1600) {
					err = fmt.Errorf("%d bytes, %d events", fi.Size(), left.Events)
				}
				return err
			})
		}
	})
}

func archived[T any](s *tasktest.Sim, pattern string) (list []T) {
	files, err := filepath.Glob(pattern)
	s.Must(err)
	for _, name := range files {
		f, err := os.Open(name)
		s.Must(err)
		z, err := gzip.NewReader(f)
		s.Must(err)
		for lines := json.NewDecoder(z); lines.More(); {
			var v T
			s.Must(lines.Decode(&v))
			list = append(list, v)
		}
		s.Must(f.Close())
	}
	return list
}

// eventID returns 0 if the replica has no event with the message.
func eventID(s *tasktest.Sim, r *task.Replica, message string) uint64 {
	page, err := r.Store.Events(s.Context(), futago.EventQuery{Limit: futago.MaxPage})
	s.Must(err)
	if i := slices.IndexFunc(page.Events, func(e futago.Event) bool { return e.Trap.Message == message }); i >= 0 {
		return page.Events[i].ID
	}
	return 0
}

func TestSimAgeAndArchive(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops, old := s.RouteAll(), time.Now().Add(-10*retention.Day)
		time.Sleep(time.Second) // the first pass is over
		b := record.Batch{Sequence: "test", Events: []record.Event{
			{Topic: "test", Severity: futago.SeverityDebug, Message: "expires"}, {Topic: "test", Severity: futago.SeverityCritical, Message: "stays"},
		}}
		for n, ended := range map[uint64]time.Time{101: time.Now(), 102: old, 103: time.Now()} { // too many, too old, kept
			s.Must(alert.Archive.Put(&b, alert.DocName(n), alert.Alert{ID: n, ChangedAt: ended}))
			s.Must(alert.Sent.Put(&b, alert.DocName(n), alert.Delivery{Number: n, EndedAt: ended}))
			s.Must(alert.Silences.Records().Put(&b, fmt.Sprint(n), alert.Silence{Name: fmt.Sprint(n), Until: ended}))
		}
		p := command.Of(entry.WriteRecords(b))
		p.Header().At = old
		s.Must(s.Propose(p))
		expires, stays := eventID(s, s.Replica(), "expires"), eventID(s, s.Replica(), "stays")
		const notes = record.Class[struct{}](eventnote.Notes)
		s.Write("notes", func(b *record.Batch) error {
			b.Events = []record.Event{{Topic: "test", Message: "newest"}}
			return errors.Join(notes.Put(b, alert.DocName(expires), struct{}{}), notes.Put(b, alert.DocName(stays), struct{}{}))
		})

		dir := filepath.Join(s.TempDir(), "archive")
		s.Set(retention.Policies, `{"name":"default","archive":%q,"alerts":{"days":9,"max_count":2},
			"events":{"days":9,"rules":[{"kinds":["syslog"],"days":0},{"severities":[%q],"days":11}]}}`, dir, futago.SeverityCritical)
		ops.Await("archive-failed", alert.Warning)
		if eventID(s, s.Replica(), "expires") == 0 {
			s.Error("an event was deleted without its archive")
		}
		s.Must(os.Mkdir(dir, 0o700))
		for class, want := range map[string]string{
			string(notes): alert.DocName(stays), string(alert.Archive): alert.DocName(103), string(alert.Sent): alert.DocName(103), alert.Silences.Class: "101 103",
		} {
			s.Await(class, func() error {
				docs, err := s.Records().Scan(s.Context(), class, record.Range{})
				var names []string
				for _, d := range docs {
					names = append(names, d.Name)
				}
				if got := strings.Join(names, " "); err == nil && got != want {
					err = fmt.Errorf("got %s, want %s", got, want)
				}
				return err
			})
		}
		if _, err := s.Replica().Store.Event(s.Context(), expires); futago.CodeOf(err) != futago.CodeNotFound || eventID(s, s.Standby(), "stays") == 0 {
			s.Errorf("exactly the expired event must be deleted: %v", err)
		}
		events, alerts := archived[futago.Event](s, dir+"/*/events-*"), archived[alert.Alert](s, dir+"/*/alerts-*")
		if len(events) != 1 || events[0].Trap.Message != "expires" || len(alerts) != 2 {
			s.Errorf("archived %+v and %+v", events, alerts)
		}
	})
}

func TestSimRestoreKeepsResolvedAlerts(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		s.Write("test", func(b *record.Batch) error {
			return alert.Archive.Put(b, alert.DocName(1), alert.Alert{ID: 1, ChangedAt: time.Now()})
		})
		s.Write("test", func(b *record.Batch) error { // a restore skips as many IDs as the policy keeps alerts
			const id = retention.DefaultAlertCount + 50
			return alert.Archive.Put(b, alert.DocName(id), alert.Alert{ID: id, ChangedAt: time.Now()})
		})
		time.Sleep(11 * time.Minute)
		_, kept, err := alert.Archive.Get(s.Context(), s.Records(), alert.DocName(1))
		if err != nil || !kept {
			s.Errorf("one of two alerts was deleted: %v", err)
		}
	})
}
