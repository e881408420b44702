package tasktest_test

import (
	"fmt"
	"path"
	"slices"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/manager/internal/calls"
	"github.com/futago/futago/manager/internal/task/tasktest"
	"github.com/futago/futago/manager/internal/task/tasktest/replicatest"
)

// wantOwnValues checks the nodes' templates, as futago monitor uses shows them.
func wantOwnValues(s *tasktest.Sim) {
	monitors, err := monitoring.Monitors.All(s.Context(), s.Records())
	s.Must(err)
	own, err := templates.Templates.All(s.Context(), s.Records())
	s.Must(err)
	site := templates.Site{Index: s.Replica().Machine.Index(private.Key{}), Monitors: monitors}
	for node, want := range map[futago.FacilityID]string{
		"db1":   "shop paused=false map[port:9]",
		"db2":   "linux-host paused=false map[disk_warning:70]",
		"wiki":  "web-site paused=false map[url:wiki]",
		"store": "web-site paused=false map[contains:Checkout every:10s url:store]",
		"blog":  "web-site paused=true map[contains:Posts url:blog]",
	} {
		uses, err := templates.UsesOf(templates.All(own), site, node)
		s.Must(err)
		var got []string
		for _, u := range uses {
			if u.Values["url"] != "" {
				u.Values["url"] = path.Base(u.Values["url"]) // its port was random
			}
			got = append(got, fmt.Sprintf("%s paused=%t %v", u.Template, u.Paused, u.Values))
		}
		if !slices.Contains(got, want) {
			s.Errorf("node %s has %q, want %q among them", node, got, want)
		}
	}
}

// wantCallURL checks that the URL still works, and that its earlier call is remembered.
func wantCallURL(s *tasktest.Sim) {
	call := monitoring.CallRequest{Monitor: "backup", Node: "db1", Secret: replicatest.StoredV5CallSecret, Signal: "start"}
	log, err := calls.Admit(s.Context(), s.Replica(), call, time.Now())
	if err != nil || log.Ended.IsZero() {
		s.Errorf("got %+v and %v, want the earlier call", log, err)
	}
	s.Must(s.Services().Monitors.TakeCall(s.Context(), call))
	call.Secret = "another"
	err = s.Services().Monitors.TakeCall(s.Context(), call)
	if futago.CodeOf(err) != futago.CodeNotFound {
		s.Errorf("another secret gives %v", err)
	}
}

func wantWaitingFile(s *tasktest.Sim) {
	owed, err := s.Services().Jobs.UnfinishedWork(s.Context(), "order")
	s.Must(err)
	waits := func(w work.UnfinishedWork) bool {
		return w.State == "waiting" && path.Base(w.Inputs["trigger.path"]) == "2.txt"
	}
	if len(owed) != 1 || !waits(owed[0]) {
		s.Errorf("got %+v, want only 2.txt waiting", owed)
	}
}

func wantHoldAndMirror(s *tasktest.Sim) {
	kept, err := s.Replica().Store.GroupState(s.Context(), "kept")
	s.Must(err)
	if !kept.Held || kept.Host != futago.MemberA {
		s.Errorf("got %+v, want it held on a", kept)
	}
	files, err := s.Replica().Store.GroupState(s.Context(), "files")
	s.Must(err)
	if files.Mirror.Resource != "data" || files.Mirror.Outdated != futago.MemberB {
		s.Errorf("got %+v, want b's copy of data outdated", files.Mirror)
	}
}
