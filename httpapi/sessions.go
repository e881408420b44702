package httpapi

import (
	"cmp"
	"context"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/site/operation"
	"github.com/futago/futago/internal/site/service"
)

const sessionsPath = "/api/v1/sessions"

// NewSession is the body that starts a session.
type NewSession struct {
	Unit      futago.JobID      `json:"unit" doc:"The unit to run."`
	Job       futago.JobID      `json:"job,omitempty" doc:"A job or net of the unit, ignoring its wait conditions; the default is the whole unit."`
	Variables map[string]string `json:"variables,omitempty" doc:"Values of the unit's input variables and of trigger.NAME, by name."`

	At time.Time           `json:"at,omitzero" doc:"Start once at this time, instead of now. The reply then has a trigger, and no ID."`
	On []futago.FacilityID `json:"on,omitempty" minItems:"1" maxItems:"1000" doc:"Jobs on scopes run only on these nodes. That finishes no work of the whole unit."`
}

// StartedSession answers a [NewSession].
type StartedSession struct {
	ID      string `json:"id"`
	Trigger string `json:"trigger,omitempty" doc:"With at: the temporary trigger that has the planned run."`
}

// Operation is the body that operates a job of a session.
type Operation struct {
	Job     futago.JobID        `json:"job,omitempty" doc:"The default is the session itself."`
	Verb    futago.JobVerb      `json:"verb"`
	Value   *int                `json:"value,omitempty" doc:"End value, for end and stop; the default for stop is -1."`
	Nodes   []futago.FacilityID `json:"nodes,omitempty" doc:"For start: rerun only on these of its nodes."`
	Comment string              `json:"comment,omitempty" maxLength:"1000"`
	Fresh   bool                `json:"fresh,omitempty" doc:"For start: begin a new nested session instead of resuming the one that failed."`

	IfUnknown bool `json:"if_unknown,omitempty" doc:"For start: run again only what has an unknown outcome, and refuse if nothing has."`
	IfFailed  bool `json:"if_failed,omitempty" doc:"For start: refuse unless a job of the session has failed."`
}

// SessionID is the path of one session.
type SessionID struct {
	ID string `path:"id" maxLength:"40"`
}

func (a *API) sessionOperations(api huma.API) {
	tags := []string{"jobs"}
	type created struct {
		Location string `header:"Location"`
		Body     StartedSession
	}
	change(a, api, huma.Operation{
		OperationID: "start-session", Method: http.MethodPost, Path: sessionsPath, Tags: tags, Summary: "Start a job unit, or a part of it", DefaultStatus: http.StatusCreated,
		Description: "The session uses the unit's definition at its start.",
	}, rest.Operates("jobs"), func(ctx context.Context, who service.Actor, in *struct{ Body NewSession }) (*created, error) {
		n := in.Body
		req := batch.BusinessDays{JobStart: futago.JobStart{Unit: n.Unit, Job: n.Job, Variables: n.Variables}, At: n.At, On: n.On}
		started, err := a.services(ctx).Jobs.StartDays(ctx, who, req)
		if err != nil {
			return nil, err
		}
		if started.Trigger != "" {
			reportOutcome(ctx, operation.Later(n.Unit, started.Trigger))
			return &created{Location: triggersPath + "/" + started.Trigger, Body: StartedSession{Trigger: started.Trigger}}, nil
		}
		id := started.Days[0].Session
		reportOutcome(ctx, operation.Sessions(id))
		return &created{Location: sessionsPath + "/" + id, Body: StartedSession{ID: id}}, nil
	})
	read(a, api, huma.Operation{
		OperationID: "list-sessions", Path: sessionsPath, Tags: tags, Summary: "List job sessions",
		Description: "The newest first. When next is set, it is the cursor of the next page.",
	}, rest.Reads("jobs"), func(ctx context.Context, in *struct {
		Unit   futago.JobID `query:"unit" doc:"Only sessions of this unit."`
		Open   bool         `query:"open" doc:"Only sessions that have not ended."`
		Result string       `query:"result" enum:"succeeded,failed,skipped" doc:"Only sessions that ended so. A warning counts as failed."`
		From   time.Time    `query:"from" doc:"Only sessions that had not ended before this time."`
		To     time.Time    `query:"to" doc:"Only sessions that started before this time."`
		Day    string       `query:"day" format:"date" doc:"Only sessions of this business day."`
		Before uint64       `query:"before" doc:"Cursor: sessions with a smaller number."`
		Limit  int          `query:"limit" minimum:"1" maximum:"1000" default:"100" doc:"Page size."`
		Consistent
	},
	) (*body[futago.SessionPage], error) {
		if err := a.verify(ctx, in.Consistent); err != nil {
			return nil, err
		}
		p, err := a.services(ctx).Jobs.Sessions(ctx, futago.SessionQuery{
			Unit: in.Unit, Open: in.Open, Result: in.Result, From: in.From, To: in.To, Day: in.Day, Before: in.Before, Limit: in.Limit,
		})
		empty := err == nil && len(p.Sessions) == 0 && p.Next == 0 && !in.Open
		rest.WarnOfGap(ctx, server{a}, retention.Sessions, service.Search{From: in.From, To: in.To, Empty: empty})
		p.Sessions = orEmpty(p.Sessions)
		return &body[futago.SessionPage]{p}, err
	})
	get := huma.Operation{
		OperationID: "get-session", Path: sessionsPath + "/{id}", Tags: tags, Summary: "A session with all its jobs",
		Description: "As a tree, with what each job waits for. The output of a run is under /api/v1/runs, by the name shown here.",
	}
	errorsOf(&get, http.StatusNotFound)
	read(a, api, get, rest.Reads("jobs"), func(ctx context.Context, in *struct {
		SessionID
		Consistent
	},
	) (*body[futago.SessionDetail], error) {
		if err := a.verify(ctx, in.Consistent); err != nil {
			return nil, err
		}
		s, err := a.services(ctx).Jobs.Session(ctx, in.ID)
		if err == nil {
			s.Progress = reportOutcome(ctx, sessionOutcome(ctx, a.services(ctx).Jobs, &s))
		}
		return &body[futago.SessionDetail]{s}, err
	})
	change(a, api, huma.Operation{
		OperationID: "operate-session", Method: http.MethodPost, Path: sessionsPath + "/{id}/operate", Tags: tags, Summary: "Start, hold, stop or end a job of a session, and more",
		Description: "409 means that the job's state does not allow the operation; the response says what is allowed.",
	}, rest.Operates("jobs"), func(ctx context.Context, who service.Actor, in *struct {
		SessionID
		Body Operation
	},
	) (*nothing, error) {
		o := in.Body
		continuing, err := a.services(ctx).Jobs.OperateSession(ctx, who, futago.JobOperation{
			Session: in.ID, Job: o.Job, Verb: o.Verb, Value: o.Value, Nodes: o.Nodes, Comment: o.Comment, Fresh: o.Fresh,
			IfUnknown: o.IfUnknown, IfFailed: o.IfFailed,
		})
		switch session := cmp.Or(continuing, in.ID); {
		case err != nil:
		case o.Verb == futago.JobVerbStop:
			reportOutcome(ctx, operation.Stop(session, o.Job))
		default:
			reportOutcome(ctx, operation.Sessions(session))
		}
		return nil, err
	})
}
