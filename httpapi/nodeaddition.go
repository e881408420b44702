package httpapi

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/display"
	"github.com/futago/futago/internal/site/service"
)

const additionsPath = repositoryPath + "/additions"

// nodeAddition is a new node with what it needs.
type nodeAddition struct {
	Node         NodeView            `json:"node"`
	ExpectsAgent bool                `json:"expects_agent,omitempty" doc:"Its agent is about to be installed, so give no warning about that."`
	Silence      *alert.Silence      `json:"silence,omitempty" doc:"A silence to set with it, as for the time of the installation."`
	Monitor      *monitoring.Monitor `json:"monitor,omitempty" doc:"A new monitor to create with it."`
	CallURL      bool                `json:"call_url,omitempty" doc:"Also create the URL of that call monitor. A repetition with the same key returns the same URL."`

	ScopeNames map[futago.FacilityID]string `json:"scope_names,omitempty" maxProperties:"100" doc:"The names of the scopes that it creates, by ID."`
}

// addedNode is what an addition did.
type addedNode struct {
	Imported
	CallURL *display.Link `json:"call_url,omitempty" doc:"If it is missing, a warning says why, and the monitor's own route can create it."`
}

func (a *API) nodeAdditionOperation(api huma.API) {
	op := huma.Operation{
		OperationID: "add-node", Method: http.MethodPost, Path: additionsPath, Tags: []string{"repository"},
		Summary:     "Add a node with its scopes",
		Description: "Creates the node, those of its scopes that do not exist, the silence and the monitor: all or none. If the node exists, the response is 412.",
	}
	errorsOf(&op, http.StatusPreconditionFailed)
	change(a, api, op, rest.Writes("nodes"), func(ctx context.Context, who service.Actor, in *rest.Body[nodeAddition]) (*body[addedNode], error) {
		request := who.Request
		if in.Body.CallURL && (in.Body.Monitor == nil || in.Body.Monitor.Call == nil) {
			return nil, fieldProblem("body.call_url", "needs a call monitor")
		}
		if in.Body.ExpectsAgent {
			request.ExpectedAgents = []futago.FacilityID{in.Body.Node.ID}
		}
		if in.Body.Silence != nil {
			doc, err := json.Marshal(in.Body.Silence)
			if err != nil {
				return nil, err
			}
			request.Along = []resource.Objects{{Kind: alert.Silences, Set: []json.RawMessage{doc}}}
		}
		if in.Body.Monitor != nil {
			doc, err := json.Marshal(in.Body.Monitor)
			if err != nil {
				return nil, err
			}
			if err := allows(callerOf(ctx), monitoring.Monitors.Describe().RoleFor(doc)); err != nil {
				return nil, fmt.Errorf("monitor: %w", err)
			}
			request.Along = append(request.Along, resource.Objects{Kind: monitoring.Monitors, Set: []json.RawMessage{doc}})
		}
		edited, err := a.edit(ctx, who, func(e *node.Edit) error {
			x, err := a.o.Services.Nodes.Repository(ctx)
			if err != nil {
				return err
			}
			if err := addNode(e, x, in.Body.Node, in.Body.ScopeNames); err != nil || in.Body.Monitor == nil {
				return err
			}
			return a.checkNewMonitor(ctx, in.Body.Monitor.Name)
		})
		added := addedNode{Imported: edited.Body}
		if err == nil && in.Body.CallURL && !request.DryRun {
			added.CallURL = a.firstCallURL(ctx, who, in.Body.Monitor.Name)
		}
		return &body[addedNode]{added}, err
	})
}

// firstCallURL creates the URL of a monitor that the request has added. A failure is a warning, because the rest is stored.
func (a *API) firstCallURL(ctx context.Context, who service.Actor, monitor string) *display.Link {
	var wanted monitoring.CallURLRequest
	if key := keyOf(ctx); key != nil {
		wanted.Secret = key.derive("call URL")
	}
	path, err := a.services(ctx).Monitors.IssueCallURL(ctx, monitor, wanted)
	if err != nil {
		who.Request.Note(a.problem(ctx, err).Detail)
		return nil
	}
	return new(display.LinkAt(a.managerOrigins(ctx), path))
}

// checkNewMonitor refuses a name that a monitor has.
func (a *API) checkNewMonitor(ctx context.Context, name string) error {
	_, err := a.o.Services.Objects.GetObject(ctx, monitoring.Monitors, name)
	switch {
	case err == nil:
		return futago.Errorf(futago.CodeConflict, "monitor %q exists already", name).WithAction("choose another name")
	case futago.CodeOf(err) == futago.CodeNotFound:
		return nil
	}
	return err
}

// addNode adds a node that the repository x lacks, and its missing scopes.
func addNode(e *node.Edit, x *node.Index, n NodeView, scopeNames map[futago.FacilityID]string) error {
	_, exists := x.Node(n.ID)
	if exists {
		return fmt.Errorf("node %s: %w", n.ID, resource.ErrPrecondition)
	}
	err := e.PutNode(n.Node)
	if err != nil || n.Scopes == nil {
		return err
	}
	if err := addScopes(e, x, scopeNames, n); err != nil {
		return err
	}
	return e.Join(n.ID, *n.Scopes)
}

// addScopes adds the scopes that nodes list, and the repository x lacks.
func addScopes(e *node.Edit, x *node.Index, names map[futago.FacilityID]string, nodes ...NodeView) error {
	var listed []futago.FacilityID
	for i := range nodes {
		if nodes[i].Scopes != nil {
			listed = append(listed, *nodes[i].Scopes...)
		}
	}
	for _, id := range listed {
		_, exists := x.Scope(id)
		if exists {
			continue
		}
		if err := e.PutScope(futago.Scope{ID: id, Name: names[id]}); err != nil {
			return err
		}
	}
	return nil
}
