package httpapi

import (
	"context"
	"maps"
	"net/http"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/site/operation"
	"github.com/futago/futago/internal/site/service"
)

// waitKind says what a route's operation does to its own connection.
type waitKind int

const (
	staysPut waitKind = iota
	movesLeader
)

// awaitable has the routes that take wait.
var awaitable = map[string]waitKind{
	"POST /api/v1/switch":                       movesLeader,
	"POST /api/v1/drill":                        movesLeader,
	"PUT /api/v1/maintenance/{member}":          movesLeader,
	"POST " + groupsPath + "/{name}/operations": movesLeader,

	"POST " + sessionsPath:                   staysPut,
	"POST " + sessionsPath + "/{id}/operate": staysPut,
	"POST " + batch.DaysPath:                 staysPut,
	"POST " + work.Path + "/{id}/operate":    staysPut,
	"POST " + runsPath:                       staysPut,
	"POST /api/v1/channels/{name}/test":      staysPut,
	"POST /api/v1/channel-tests":             staysPut,

	"GET /api/v1/maintenance/{member}":              staysPut,
	"GET " + sessionsPath + "/{id}":                 staysPut,
	"GET " + runsPath + "/{name}":                   staysPut,
	"GET " + operation.SessionsPath:                 staysPut,
	"GET " + operation.LaterPath + "{trigger}":      staysPut,
	"GET " + operation.RetriesPath + "{series}":     staysPut,
	"GET " + operation.RunsPath + "{name}":          staysPut,
	"GET " + operation.GroupsPath + "{name}":        staysPut,
	"GET " + operation.SwitchesPath + "{term}":      staysPut,
	"GET " + operation.MaintenancePath + "{member}": staysPut,
}

func isAwaitable(op *huma.Operation) bool {
	_, found := awaitable[op.Method+" "+op.Path]
	return found
}

// reportOutcome adds an operation's outcome to the headers of its reply, and returns it.
func reportOutcome(ctx context.Context, p futago.Progress) futago.Progress {
	x := exchangeOf(ctx)
	x.SetHeader(operation.OutcomeHeader, string(p.Outcome))
	if p.OutcomeURL != "" {
		x.SetHeader(operation.URLHeader, p.OutcomeURL)
	}
	return p
}

// channelTests are the operations that have their outcome when they reply.
var channelTests = []string{"test-channel", "test-draft-channel"}

// isFailedTest reports whether an error says that a test message was not delivered.
func isFailedTest(id string, err error) bool {
	return slices.Contains(channelTests, id) && futago.CodeOf(err) == futago.CodeConflict
}

// withTestOutcome reports the outcome of a channel's test.
func withTestOutcome(id string, f handler) handler {
	if !slices.Contains(channelTests, id) {
		return f
	}
	return func(ctx context.Context, in reflect.Value) (reflect.Value, error) {
		out, err := f(ctx, in)
		if err == nil {
			reportOutcome(ctx, operation.Succeeded())
		} else if isFailedTest(id, err) {
			reportOutcome(ctx, futago.Progress{Outcome: futago.OutcomeFailed})
		}
		return out, err
	}
}

// outcomeRoute registers the read of one kind of outcome.
func outcomeRoute[I any](r rest.Router, op huma.Operation, need rest.Need, judge func(context.Context, service.Services, *I) (futago.Progress, error)) {
	op.Description = "The reply to the operation names this path in outcome_url."
	errorsOf(&op, http.StatusNotFound)
	rest.Handle(rest.ForCaller(r), op, need, func(ctx context.Context, c rest.Caller, in *I) (futago.Progress, error) {
		p, err := judge(ctx, c.Services, in)
		if err != nil {
			return p, err
		}
		return reportOutcome(ctx, p), nil
	})
}

type (
	sessionsOutcomeInput struct {
		Consistent
		IDs  []string     `query:"id,explode" required:"true" maxItems:"100" doc:"A session. Repeat it for sessions that follow each other."`
		Verb string       `query:"verb" enum:"stop" doc:"The operation is the stop of the first session."`
		Job  futago.JobID `query:"job" doc:"With verb: only this job of it."`
	}
	laterOutcomeInput struct {
		Consistent
		Trigger string       `path:"trigger" maxLength:"200" doc:"The temporary trigger of the start."`
		Unit    futago.JobID `query:"unit" required:"true"`
	}
	retriesOutcomeInput struct {
		Consistent
		Series string       `path:"series" maxLength:"64" doc:"From the reply to the retry."`
		Unit   futago.JobID `query:"unit" required:"true"`
	}
	runsOutcomeInput struct {
		Consistent
		Name string `path:"name" maxLength:"200" doc:"A batch, or one run."`
	}
	groupOutcomeInput struct {
		Consistent
		GroupName
		Verb string `query:"verb" required:"true" enum:"start,stop,move"`
		Host string `query:"host" maxLength:"64" doc:"Where the group is to run."`
		Step uint64 `query:"step" doc:"The step of the group's state that records the order."`
	}
	switchOutcomeInput struct {
		Consistent
		Term uint64 `path:"term" minimum:"1" doc:"The term that the operation ends."`
		To   string `query:"to" required:"true" enum:"a,b" doc:"The manager that is to lead."`
	}
	maintenanceOutcomeInput struct {
		Consistent
		Member string `path:"member" maxLength:"64" doc:"a, b or a node of a pair."`
	}
)

func (a *API) outcomeOperations(api huma.API) {
	r := routerOf(a, api)
	outcomeRoute(r, huma.Operation{
		OperationID: "get-sessions-outcome", Path: operation.SessionsPath, Tags: []string{"jobs"}, Summary: "Get the outcome of a job's start, repair or stop",
	}, rest.Reads("jobs"), func(ctx context.Context, s service.Services, in *sessionsOutcomeInput) (futago.Progress, error) {
		if in.Verb != "" || in.Job != "" {
			return stopOutcome(ctx, s.Jobs, in)
		}
		p, err := sessionsOutcome(ctx, s.Jobs, in.IDs)
		return operation.Judged(operation.Sessions(in.IDs...), p), err
	})
	outcomeRoute(r, huma.Operation{
		OperationID: "get-later-start-outcome", Path: operation.LaterPath + "{trigger}", Tags: []string{"jobs"}, Summary: "Get the outcome of a job's start at a later time",
	}, rest.Reads("jobs"), laterOutcome)
	outcomeRoute(r, huma.Operation{
		OperationID: "get-retries-outcome", Path: operation.RetriesPath + "{series}", Tags: []string{"jobs"}, Summary: "Get the outcome of the retry of several pieces of work",
		Description: "It can be read for seven days, or until the unit's next such retry.",
	}, rest.Reads("jobs"), retriesOutcome)
	outcomeRoute(r, huma.Operation{
		OperationID: "get-runs-outcome", Path: operation.RunsPath + "{name}", Tags: []string{"runs"}, Summary: "Get the outcome of a command on nodes",
	}, rest.Reads("runs"), func(ctx context.Context, s service.Services, in *runsOutcomeInput) (futago.Progress, error) {
		p, err := runsOutcome(ctx, s.Runs, in.Name)
		return operation.Judged(operation.Runs(in.Name), p), err
	})
	outcomeRoute(r, huma.Operation{
		OperationID: "get-group-outcome", Path: operation.GroupsPath + "{name}", Tags: []string{"groups"}, Summary: "Get the outcome of a group's start, stop or move",
	}, rest.Reads("groups"), a.groupOutcome)
	outcomeRoute(r, huma.Operation{
		OperationID: "get-switch-outcome", Path: operation.SwitchesPath + "{term}", Tags: []string{"cluster"}, Summary: "Get the outcome of a switchover or drill",
	}, rest.Reads("status"), func(ctx context.Context, s service.Services, in *switchOutcomeInput) (futago.Progress, error) {
		return s.Cluster.Switchover(ctx, in.Term, futago.MemberID(in.To))
	})
	outcomeRoute(r, huma.Operation{
		OperationID: "get-maintenance-outcome", Path: operation.MaintenancePath + "{member}", Tags: []string{"cluster"}, Summary: "Get the outcome of the start of a maintenance",
	}, rest.Only(futago.RoleViewer), func(ctx context.Context, _ service.Services, in *maintenanceOutcomeInput) (futago.Progress, error) {
		m, err := a.maintenanceOf(ctx, futago.MemberID(in.Member))
		return m.Progress, err
	})
}

// sessionsOutcome returns the outcome of the first session that has not succeeded.
func sessionsOutcome(ctx context.Context, jobs service.Jobs, ids []string) (futago.Progress, error) {
	for _, id := range ids {
		s, err := jobs.Session(ctx, id)
		if err != nil {
			return futago.Progress{}, err
		}
		p := sessionOutcome(ctx, jobs, &s)
		if p.Outcome != futago.OutcomeSucceeded {
			return p, nil
		}
	}
	return operation.Succeeded(), nil
}

func stopOutcome(ctx context.Context, jobs service.Jobs, in *sessionsOutcomeInput) (futago.Progress, error) {
	if in.Verb == "" || len(in.IDs) != 1 {
		return futago.Progress{}, fieldProblem("query.verb", "expected the verb stop with one id")
	}
	s, err := jobs.Session(ctx, in.IDs[0])
	return operation.Judged(operation.Stop(s.ID, in.Job), operation.OfStop(&s.Whole, in.Job)), err
}

// laterOutcome judges a later start. Once that has a session, it has the outcome and the path of the session.
func laterOutcome(ctx context.Context, s service.Services, in *laterOutcomeInput) (futago.Progress, error) {
	start, err := s.Jobs.LaterStart(ctx, in.Unit, in.Trigger)
	if err != nil || start.Session == "" {
		return operation.Judged(operation.Later(in.Unit, in.Trigger), operation.OfLater(in.Trigger, start)), err
	}
	p, err := sessionsOutcome(ctx, s.Jobs, []string{start.Session})
	return operation.Judged(operation.Sessions(start.Session), p), err
}

// retriesOutcome judges a series. It needs a person while its current session does.
func retriesOutcome(ctx context.Context, s service.Services, in *retriesOutcomeInput) (futago.Progress, error) {
	series, err := s.Jobs.RetrySeries(ctx, in.Unit)
	if err != nil {
		return futago.Progress{}, err
	}
	if series.ID != in.Series {
		return futago.Progress{}, futago.Errorf(futago.CodeNotFound, "unit %s has no such retries", in.Unit)
	}
	p := operation.OfSeries(series)
	if series.IsActive() && series.Session != "" {
		current, _ := sessionsOutcome(ctx, s.Jobs, []string{series.Session}) // it may be about to start
		if current.Outcome == futago.OutcomeNeedsPerson {
			p = current
		}
	}
	return operation.Judged(operation.Retries(in.Unit, in.Series), p), nil
}

// maxNestedChecks is how many nested sessions one reply searches for a job that needs a person.
const maxNestedChecks = 100

// sessionOutcome judges a session, with the nested ones that the caller may read.
func sessionOutcome(ctx context.Context, jobs service.Jobs, s *futago.SessionDetail) futago.Progress {
	p, nested := operation.OfSession(&s.Whole)
	for i := 0; i < min(len(nested), maxNestedChecks) && p.Outcome == futago.OutcomeRunning; i++ {
		inner, err := jobs.Session(ctx, nested[i])
		if err != nil {
			continue
		}
		outcome, deeper := operation.OfSession(&inner.Whole)
		nested = append(nested, deeper...)
		if outcome.Outcome == futago.OutcomeNeedsPerson {
			p = outcome
		}
	}
	return operation.Judged(operation.Sessions(s.ID), p)
}

// runsOutcome judges a batch, or the run of that name.
func runsOutcome(ctx context.Context, runs service.Runs, name string) (futago.Progress, error) {
	p, found := operation.Succeeded(), false
	for q := (futago.RunQuery{Batch: name, Limit: futago.MaxPage}); ; {
		page, err := runs.Runs(ctx, q)
		if err != nil {
			return p, err
		}
		for i := range page.Runs {
			p, found = operation.Together(p, operation.OfRun(&page.Runs[i])), true
		}
		if page.Next == 0 || p.Outcome == futago.OutcomeRunning {
			break
		}
		q.Before = page.Next
	}
	if found {
		return p, nil
	}
	run, err := runs.Run(ctx, name)
	return operation.OfRun(&run), err
}

func (a *API) groupOutcome(ctx context.Context, s service.Services, in *groupOutcomeInput) (futago.Progress, error) {
	list, err := s.Groups.Groups(ctx)
	if err != nil {
		return futago.Progress{}, err
	}
	i := slices.IndexFunc(list, func(g futago.GroupStatus) bool { return g.Name == in.Name })
	if i < 0 {
		return futago.Progress{}, futago.Errorf(futago.CodeNotFound, "group %q does not exist", in.Name)
	}
	order := groupdef.Order{Verb: futago.GroupVerb(in.Verb), Host: futago.MemberID(in.Host), Step: in.Step}
	if order.IsForgotten(&list[i].State) {
		return futago.Progress{}, futago.Errorf(futago.CodeNotFound, "group %q no longer has the outcome of that order", in.Name)
	}
	inPhase := a.o.Now().Sub(groupdef.PhaseSince(&list[i]))
	return operation.Judged(operation.Group(in.Name, order), order.Judge(&list[i], inPhase)), nil
}

// describeWait documents wait, and the outcome in the replies of a route that takes it.
func describeWait(doc *huma.OpenAPI, op *huma.Operation) {
	op.Parameters = append(op.Parameters, &huma.Param{
		Name: waitParameter, In: "query", Schema: &huma.Schema{Type: huma.TypeString, Examples: []any{"60s"}},
		Description: "Reply when the operation has an outcome, or after this time of up to 10m. The reply then has the outcome in its body.",
	})
	schemas := doc.Components.Schemas
	progress := schemas.Schema(reflect.TypeFor[futago.Progress](), true, "")
	onlyOutcome := func(description string) *huma.Response {
		return &huma.Response{Description: description, Content: map[string]*huma.MediaType{formJSON: {Schema: progress}}}
	}
	if op.Responses["204"] != nil {
		op.Responses["200"] = onlyOutcome("The outcome, with wait.")
		if awaitable[op.Method+" "+op.Path] == movesLeader {
			op.Responses[strconv.Itoa(http.StatusAccepted)] = onlyOutcome("At a floating address, the switchover begins after this reply.")
		}
	}
	for status, res := range op.Responses {
		if !strings.HasPrefix(status, "2") {
			continue
		}
		if res.Headers == nil {
			res.Headers = map[string]*huma.Param{}
		}
		res.Headers[operation.OutcomeHeader] = &huma.Param{Schema: text("The field outcome, also without wait.")}
		res.Headers[operation.URLHeader] = &huma.Param{Schema: text("The field outcome_url, also without wait.")}
		content := res.Content[formJSON]
		if content != nil {
			maps.Copy(schemas.SchemaFromRef(content.Schema.Ref).Properties, schemas.SchemaFromRef(progress.Ref).Properties)
		}
	}
}
