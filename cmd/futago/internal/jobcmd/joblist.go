package jobcmd

import (
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/text/aligned"
	"github.com/futago/futago/internal/text/human"
)

type jobsListCmd struct{}

// Help shows examples.
func (*jobsListCmd) Help() string {
	return cli.Examples(`futago job add backup --on db2 --cron "0 2 * * *" -- backup.sh`, "futago job run backup --follow", "futago job set nightly.yaml", "futago sessions")
}

// unreadable stands in a column that the caller's role may not read, or whose request has failed.
const unreadable = "unknown"

// Run lists the units, each with its next start and its newest session.
func (*jobsListCmd) Run(e *cli.Env) error {
	var next map[futago.JobID]string
	var last map[futago.JobID]*futago.SessionHead
	return cli.Call(e, func(cl *client.Client, out *[]futago.JobUnitHead) error {
		err := cl.Get(e.Ctx, client.JobsPath, nil, out)
		if err == nil && !e.Structured() {
			next, last = nextStarts(e, cl, *out), newestSessions(e, cl, *out)
		}
		return err
	}, func(t *aligned.Writer, list []futago.JobUnitHead) {
		if len(list) == 0 {
			cli.Row(t, "There is no job unit. Create one with futago job add, or futago jobs set.")
			return
		}
		cli.Row(t, "UNIT", "JOBS", "REVISION", "NAME", "NEXT START", "LAST RESULT", "DURATION")
		for _, u := range list {
			result, lasted := unreadable, "-"
			if s, known := last[u.ID]; s != nil {
				result, lasted = sessionState(s), duration(s)
			} else if known {
				result = "-"
			}
			cli.Row(t, u.ID, u.Jobs, u.Revision, cli.Printable(u.Name), next[u.ID], result, lasted)
		}
	})
}

// nextStarts says for each unit when its triggers start it next.
func nextStarts(e *cli.Env, cl *client.Client, units []futago.JobUnitHead) map[futago.JobID]string {
	var all []futago.TriggerStatus
	err := cl.Get(e.Ctx, client.TriggersPath, nil, &all)
	byUnit := map[futago.JobID][]futago.TriggerStatus{}
	for _, t := range all {
		byUnit[t.Start.Unit] = append(byUnit[t.Start.Unit], t)
	}
	next := map[futago.JobID]string{}
	for _, u := range units {
		next[u.ID] = unreadable
		if err == nil {
			next[u.ID] = nextStart(byUnit[u.ID])
		}
	}
	return next
}

func nextStart(triggers []futago.TriggerStatus) string {
	var earliest time.Time
	text := "-"
	for _, t := range triggers {
		switch {
		case t.Disabled && text == "-":
			text = "disabled"
		case t.Disabled:
		case t.File != nil:
			text = "on a file"
		case t.Event != nil:
			text = "on an event"
		case !t.Next.IsZero() && (earliest.IsZero() || t.Next.Before(earliest)):
			earliest = t.Next
		}
	}
	if earliest.IsZero() {
		return text
	}
	return cli.Shortly(earliest)
}

// newestSessions returns each unit's newest session, or nil if it has none. It lacks the units whose sessions cannot be read.
func newestSessions(e *cli.Env, cl *client.Client, units []futago.JobUnitHead) map[futago.JobID]*futago.SessionHead {
	newest := map[futago.JobID]*futago.SessionHead{}
	recent, err := cl.Sessions(e.Ctx, futago.SessionQuery{Limit: futago.MaxPage})
	if err != nil {
		return newest
	}
	for i := range recent.Sessions {
		if s := &recent.Sessions[i]; newest[s.Unit] == nil {
			newest[s.Unit] = s
		}
	}
	for _, u := range units {
		var older futago.SessionPage
		if newest[u.ID] != nil {
			continue
		}
		if recent.Next > 0 {
			if older, err = cl.Sessions(e.Ctx, futago.SessionQuery{Unit: u.ID, Limit: 1}); err != nil {
				continue
			}
		}
		newest[u.ID] = nil
		if len(older.Sessions) > 0 {
			newest[u.ID] = &older.Sessions[0]
		}
	}
	return newest
}

// sessionState tells how far a listed session has come.
func sessionState(s *futago.SessionHead) string {
	state := jobState(&s.Whole)
	if s.AwaitsAgent {
		state += ", waits for its agent"
	}
	if s.MadeUpBy != "" {
		state += ", made up by " + s.MadeUpBy
	}
	return state
}

// duration tells how long a session has run, from the start of its first run.
func duration(s *futago.SessionHead) string {
	began, until := batch.Began(&s.Whole), s.Whole.EndedAt
	neverRan := s.AwaitsAgent || s.Whole.Reason == futago.JobFailed
	if began.IsZero() || neverRan {
		return "-"
	}
	if until.IsZero() {
		until = time.Now()
	}
	return human.Duration(max(0, until.Sub(began)).Round(time.Second / 10))
}
