package migrate_test

import (
	"bytes"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/replica/nodeuse"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
)

func scan(s *tasktest.Sim, class string) []record.Doc {
	docs, err := s.Records().Scan(s.Context(), class, record.Range{})
	s.Must(err)
	return docs
}

func TestSimUsesBecomeDocumentsAtVersion9(t *testing.T) {
	tasktest.RunStoredFrom(t, replicatest.StoredV8, func(s *tasktest.Sim) {
		in := templates.TemplateIntent{Template: "web-site", Names: []string{"store"}, Values: futago.TemplateValues{"slow_ms": "900"}}
		_, err := s.Editor().UseTemplate(s.Context(), in)
		s.Must(err)
		// No other step rewrites this monitor.
		s.Set(monitoring.Monitors, `{"name":"own","on":"ALL","disabled":true,"ping":{},"uses":[{"node":"blog","paused":true},{"node":"store","values":{"every":"5s"}}]}`)
		before, err := s.Records().Get(s.Context(), nodeuse.Monitors, "own")
		s.Must(err)
		if uses := scan(s, nodeuse.Class); len(uses) > 0 {
			s.Fatalf("version 8 has stored %s", uses[0].Name)
		}
		s.RaiseVersion()
		s.Transfer() // the next leader continues
		time.Sleep(5 * time.Second)

		var want, got []string
		monitors, err := monitoring.Monitors.All(s.Context(), s.Records())
		s.Must(err)
		for _, m := range monitors {
			for _, u := range m.Uses {
				want = append(want, nodeuse.Name(m.Name, string(u.Node)))
			}
		}
		for _, d := range scan(s, nodeuse.Class) {
			got = append(got, d.Name)
		}
		slices.Sort(want)
		if !isDone(s, catalog.SplitUses.Name) || !slices.Equal(got, want) || !slices.Contains(got, "web-page/blog") {
			s.Errorf("the documents are %q, want %q", got, want)
		}
		after, err := s.Records().Get(s.Context(), nodeuse.Monitors, "own")
		s.Must(err)
		if !bytes.Equal(before, after) {
			s.Errorf("the monitor was %s, and is %s", before, after)
		}

		position := func() string {
			at, _, err := record.Positions.Get(s.Context(), s.Records(), record.Configuration)
			s.Must(err)
			return fmt.Sprint(at)
		}
		converted := position()
		s.Must(catalog.SplitUses.Run(s.Context(), task.Migrating{Env: s.Leader().Env, Replica: s.Replica()}))
		if position() != converted {
			s.Error("a repeated step has written again")
		}
	})
}
