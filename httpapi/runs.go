package httpapi

import (
	"context"
	"encoding/base32"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/limits"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/run/fleet"
	"github.com/futago/futago/internal/site/operation"
	"github.com/futago/futago/internal/site/service"
)

const runsPath = "/api/v1/runs"

// startWithin is how long agents have by default to ask for the start: several polls.
const startWithin = 5 * time.Minute

// NewRuns is the body that runs a command on nodes.
type NewRuns struct {
	Nodes       []futago.FacilityID `json:"nodes" minItems:"1" maxItems:"10000" doc:"Where: nodes and scopes."`
	Command     string              `json:"command,omitempty" maxLength:"32768" doc:"A line for the shell. With a script, it is the program that gets the script's file as its last argument."`
	Script      string              `json:"script,omitempty" maxLength:"262144" doc:"A script to copy to the nodes."`
	Stdin       []byte              `json:"stdin,omitempty" doc:"Standard input of the command on a Linux node, up to 128 KiB. It is sealed, and not shown."`
	User        string              `json:"user,omitempty" maxLength:"64" doc:"User to run as; the default is the agent's user."`
	Login       bool                `json:"login,omitempty" doc:"Run in that user's login shell."`
	Directory   string              `json:"directory,omitempty" maxLength:"4096" doc:"Working directory."`
	Env         map[string]string   `json:"env,omitempty" doc:"Additional environment variables."`
	KeepOutput  int                 `json:"keep_output,omitempty" minimum:"0" maximum:"65536" doc:"Number of bytes kept from the end of each output stream; the default is 65536."`
	OutputFile  string              `json:"output_file,omitempty" maxLength:"4096" doc:"A file on the node that receives all output."`
	AppendFile  bool                `json:"append_file,omitempty" doc:"Append to the file instead of replacing it."`
	StopCommand string              `json:"stop_command,omitempty" maxLength:"32768" doc:"Command that stops the run. Without one its process group gets SIGTERM, and SIGKILL after grace."`
	Grace       futago.Duration     `json:"grace,omitempty"`
	StartWithin futago.Duration     `json:"start_within,omitempty" doc:"Nodes whose agents have not fetched the command by then are skipped: 1s to 168h; the default is 5m."`
	Timeout     futago.Duration     `json:"timeout,omitempty" doc:"The leader stops each run that has lasted this long."`
	Package     string              `json:"package,omitempty" pattern:"^futago[A-Za-z0-9._+-]{1,150}@[0-9a-f]{64}$" doc:"Instead of a command: NAME@SHA256 of a served agent package, which the nodes receive in the directory."`
}

// OrderedRuns answers a [NewRuns].
type OrderedRuns struct {
	Batch string `json:"batch" doc:"Name of the batch. The run on a node is called BATCH:NODE."`
	Runs  int    `json:"runs" doc:"Number of nodes."`
	// Unmanaged ones of a scope are left out, too, but nobody has asked for these.
	Unmanaged []futago.FacilityID `json:"unmanaged,omitempty" doc:"Requested nodes that were skipped because they are not managed."`
}

// StopRuns is the body that stops runs.
type StopRuns struct {
	Force bool `json:"force,omitempty" doc:"Do not wait for agents that have not reported the end: such a run becomes indeterminate, and may still be running."`
}

// batch checks what the schema cannot say.
func (n *NewRuns) batch(who service.Actor, now time.Time) (b futago.RunBatch, err error) {
	if n.Package != "" && n.Command+n.Script+n.User != "" {
		return b, futago.Errorf(futago.CodeInvalid, "body.package: excludes command, script and user")
	}
	if n.Command == "" && n.Script == "" && n.Package == "" {
		return b, futago.Errorf(futago.CodeInvalid, "body: a command or a script is required").WithAction("send one")
	}
	if len(n.Stdin) > limits.CommandInput || len(n.Stdin) > 0 && n.Script+n.Package != "" {
		return b, futago.Errorf(futago.CodeInvalid, "body.stdin: excludes script and package, and has at most %d KiB", limits.CommandInput>>10)
	}
	if err := futago.CheckEnv(n.Env); err != nil {
		return b, fmt.Errorf("body.env: %w", err)
	}
	for _, s := range []string{n.Command, n.Script, n.User, n.Directory, n.OutputFile, n.StopCommand} {
		if strings.Contains(s, "\x00") {
			return b, futago.Errorf(futago.CodeInvalid, "body: contains a NUL byte").WithAction("leave it out")
		}
	}
	within := n.StartWithin.D()
	if within == 0 {
		within = startWithin
	}
	if within < time.Second || within > 7*24*time.Hour || n.Grace < 0 {
		return b, futago.Errorf(futago.CodeInvalid, "body.start_within: %s, with a grace of %s, is out of range", within, n.Grace.D()).WithAction("use 1s to 168h")
	}
	keep := n.KeepOutput
	if keep == 0 {
		keep = futago.MaxKeptOutput
	}
	var task json.RawMessage
	if name, sum, delivers := strings.Cut(n.Package, "@"); delivers {
		task, err = fleet.Delivery{Name: name, SHA256: sum, Directory: n.Directory}.Task()
	}
	return futago.RunBatch{
		// Of the proposal's id, so that a repeated request is the same batch.
		Name:        strings.ToLower(base32.StdEncoding.EncodeToString(who.Proposal[:5])),
		StartBefore: now.Add(within),
		Timeout:     max(n.Timeout, 0),
		Order: futago.RunOrder{
			Command: n.Command, Script: n.Script, Task: task, User: n.User, Login: n.Login, Directory: n.Directory, Env: n.Env,
			KeepOutput: keep, OutputFile: n.OutputFile, AppendFile: n.AppendFile, StopCommand: n.StopCommand, Grace: n.Grace,
			Input: base64.StdEncoding.EncodeToString(n.Stdin),
		},
	}, err
}

func (a *API) runOperations(api huma.API) {
	tags := []string{"runs"}
	type created struct {
		Location string `header:"Location"`
		Body     OrderedRuns
	}
	change(a, api, huma.Operation{
		OperationID: "order-runs", Method: http.MethodPost, Path: runsPath, Tags: tags, Summary: "Run a command on nodes", DefaultStatus: http.StatusCreated,
		Description: "Each node runs it at most once, when its agent fetches it. Every user with read access can read the command, its environment and its output. Secrets in the environment are sealed, and masked in both.",
	}, rest.Operates("runs"), func(ctx context.Context, who service.Actor, in *struct{ Body NewRuns }) (*created, error) {
		b, err := in.Body.batch(who, a.o.Now())
		if err != nil {
			return nil, err
		}
		done, err := a.turns.Take(ctx)
		if err != nil {
			return nil, err
		}
		defer done()
		o, err := a.services(ctx).Runs.OrderRuns(ctx, who, b, in.Body.Nodes)
		if err == nil {
			reportOutcome(ctx, operation.Runs(b.Name))
		}
		return &created{Location: runsPath + "?batch=" + b.Name, Body: OrderedRuns{b.Name, o.Runs, o.Unmanaged}}, err
	})
	type listInput struct {
		Batch  string            `query:"batch" maxLength:"200" doc:"Only runs of this batch."`
		Node   futago.FacilityID `query:"node"`
		On     futago.FacilityID `query:"on" maxLength:"64" doc:"A node or scope. Unlike node, it must exist."`
		State  futago.RunState   `query:"state"`
		Before uint64            `query:"before" doc:"Cursor: runs with a smaller id."`
		Limit  int               `query:"limit" minimum:"1" maximum:"1000" default:"100" doc:"Page size."`
		Consistent
	}
	read(a, api, huma.Operation{
		OperationID: "list-runs", Path: runsPath, Tags: tags, Summary: "List runs",
		Description: "The newest first, without scripts and output. When next is set, it is the cursor of the next page.",
	}, rest.Reads("runs"), func(ctx context.Context, in *listInput) (*body[futago.RunPage], error) {
		if err := a.verify(ctx, in.Consistent); err != nil {
			return nil, err
		}
		p, err := a.runsOn(ctx, in.On, futago.RunQuery{Batch: in.Batch, Facility: in.Node, State: in.State, Before: in.Before, Limit: in.Limit})
		empty := err == nil && len(p.Runs) == 0 && p.Next == 0 && in.State == "" && in.Batch == ""
		rest.WarnOfGap(ctx, server{a}, retention.Runs, service.Search{Empty: empty})
		p.Runs = orEmpty(p.Runs)
		return &body[futago.RunPage]{p}, err
	})
	op := huma.Operation{
		OperationID: "get-run", Path: runsPath + "/{name}", Tags: tags, Summary: "One run with its output",
		Description: "The stored tail of each stream is base64-encoded, because it may contain any bytes.",
	}
	errorsOf(&op, http.StatusNotFound)
	read(a, api, op, rest.ReadsRun, func(ctx context.Context, in *struct {
		Name string `path:"name" maxLength:"200"`
		Consistent
	},
	) (*body[futago.Run], error) {
		if err := a.verify(ctx, in.Consistent); err != nil {
			return nil, err
		}
		r, err := a.services(ctx).Runs.Run(ctx, in.Name)
		if err == nil {
			r.Progress = reportOutcome(ctx, operation.Judged(operation.Runs(r.Name), operation.OfRun(&r)))
		}
		return &body[futago.Run]{r}, err
	})
	a.outputOperation(api)
	a.runLogOperation(api)
	change(a, api, huma.Operation{
		OperationID: "stop-runs", Method: http.MethodPost, Path: runsPath + "/{name}/stop", Tags: tags, Summary: "Stop a run, or a batch of them",
		Description: "Runs that have not started are cancelled. Running ones are stopped by their agents, which report the result. It is not an error if nothing is left to stop.",
	}, rest.Operates("runs"), func(ctx context.Context, who service.Actor, in *struct {
		Name string `path:"name" maxLength:"200"`
		Body StopRuns
	},
	) (*nothing, error) {
		return nil, a.services(ctx).Runs.StopRuns(ctx, who, in.Name, in.Body.Force)
	})
}

// runsOn returns a page of the runs on a node or scope, or for "" on all nodes.
func (a *API) runsOn(ctx context.Context, on futago.FacilityID, q futago.RunQuery) (futago.RunPage, error) {
	runs := a.services(ctx).Runs
	if on == "" {
		return runs.Runs(ctx, q)
	}
	nodes, err := a.nodesOn(ctx, on)
	if err != nil {
		return futago.RunPage{}, err
	}
	if len(nodes) == 1 && q.Facility == "" {
		q.Facility = nodes[0]
	}
	list, err := rest.FillPage(&q.Before, func() ([]futago.Run, uint64, error) {
		page, err := runs.Runs(ctx, q)
		return page.Runs, page.Next, err
	}, func(r futago.Run) bool { return isAmong(nodes, r.Facility) })
	return futago.RunPage{Runs: list, Next: q.Before}, err
}
