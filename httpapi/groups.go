package httpapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/failover/mirror"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/service"
)

const (
	groupsPath     = "/api/v1/groups"
	groupHostsPath = "/api/v1/group-hosts"
)

// GroupName is the path of one group.
type GroupName struct {
	Name string `path:"name" maxLength:"64" pattern:"^[A-Za-z0-9][A-Za-z0-9._@-]*$" patternDescription:"letters, digits and . _ @ -, a letter or digit first"`
}

func (a *API) groupOperations(api huma.API) {
	tags := []string{"groups"}
	change(a, api, huma.Operation{
		OperationID: "operate-group", Method: http.MethodPost, Path: groupsPath + "/{name}/operations", Tags: tags, Summary: "Start, stop or move a group, or clear its failures",
		Description: "A start, stop or move continues after the reply, unless the request waits for its outcome. 409 means that there is nothing to do. " +
			"The managers' built-in group can only be moved; that transfers leadership, and needs the role " + string(futago.GroupOperator(futago.ManagersGroup)) + ".",
	}, rest.Operates("groups"), func(ctx context.Context, who service.Actor, in *struct {
		GroupName
		Body futago.GroupWord
	},
	) (*nothing, error) {
		if err := allows(callerOf(ctx), rest.GroupOperator(in.Name, in.Body)); err != nil {
			return nil, err
		}
		p, err := a.services(ctx).Groups.OperateGroup(ctx, who, in.Name, in.Body)
		if err == nil {
			reportOutcome(ctx, p)
		}
		return nil, err
	})
	read(a, api, huma.Operation{
		OperationID: "list-group-hosts", Path: groupHostsPath, Tags: tags, Summary: "The hosts that may run groups", Description: "Both managers' hosts and the nodes of pairs, with whether they are barred.",
	}, rest.Reads("groups"), func(ctx context.Context, in *struct{ Consistent }) (*body[[]futago.GroupHostState], error) {
		if err := a.verify(ctx, in.Consistent); err != nil {
			return nil, err
		}
		list, err := a.services(ctx).Groups.GroupHosts(ctx)
		return &body[[]futago.GroupHostState]{orEmpty(list)}, err
	})
	change(a, api, huma.Operation{
		OperationID: "put-group-host", Method: http.MethodPut, Path: groupHostsPath + "/{host}", Tags: tags, Summary: "Allow a host to run groups, or bar it",
		Description: "The groups of a barred host move to the other host, if that can run them.",
	}, rest.Operates("groups"), func(ctx context.Context, who service.Actor, in *struct {
		Host string `path:"host" maxLength:"64" pattern:"^([^w]|..+)$" patternDescription:"a, b or a node of a pair" doc:"a, b or a node of a pair."`
		Body futago.GroupHostWord
	},
	) (*nothing, error) {
		return nil, a.services(ctx).Groups.OperateGroupHost(ctx, who, futago.MemberID(in.Host), in.Body)
	})
}

type (
	groupPhaseSchema struct{}
	groupEventSchema struct{}
	groupFinalSchema struct{}
	groupVerbSchema  struct{}

	virtualProtocolSchema   struct{}
	virtualSchedulerSchema  struct{}
	virtualForwardingSchema struct{}
)

// Schema implements [huma.SchemaProvider].
func (groupPhaseSchema) Schema(huma.Registry) *huma.Schema {
	return text("State of a group or resource: broken means that it has failed and its restarts are used up. A group can also be moving to another host, "+
		"waiting for a host that can run it, and unheard, when its host is silent.",
		string(futago.GroupStopped), string(futago.GroupStarting), string(futago.GroupRunning), string(futago.GroupStopping), string(futago.GroupBroken),
		string(futago.GroupMoving), string(futago.GroupWaiting), string(futago.GroupUnheard))
}

// Schema implements [huma.SchemaProvider].
func (groupEventSchema) Schema(huma.Registry) *huma.Schema {
	return text("Reason for which a group was started.", string(futago.GroupStart), string(futago.GroupFailover))
}

// Schema implements [huma.SchemaProvider].
func (groupFinalSchema) Schema(huma.Registry) *huma.Schema {
	return text("Final action when restarts and moves have not helped; by default the failure is reported and resources that have ended are retried. none only reports it. All actions but none and stop affect the whole host: it is barred from running groups until an operator allows it, and is shut down or rebooted.",
		string(futago.FinalNone), string(futago.FinalStop), string(futago.FinalLeave), string(futago.FinalShutdown), string(futago.FinalReboot), "none")
}

// Schema implements [huma.SchemaProvider].
func (groupVerbSchema) Schema(huma.Registry) *huma.Schema {
	return text("Group operation: start on the given host, or on the first eligible one; stop; move to the given host, or to the other one; clear its failures, so that every host is eligible again; pause or continue the given monitor, or all; hold it as it is; release it, where a host confirms that this host is powered off; accept-loss, for admins, makes the given host's copy of its mirror the current one.",
		string(futago.GroupVerbStart), string(futago.GroupVerbStop), string(futago.GroupVerbMove), string(futago.GroupVerbClear), "pause", "continue", "hold", "release", string(mirror.AcceptLoss))
}

// Schema implements [huma.SchemaProvider].
func (virtualProtocolSchema) Schema(huma.Registry) *huma.Schema {
	return text("Protocol of a virtual service, the default first.", words(futago.VirtualProtocols[:])...)
}

// Schema implements [huma.SchemaProvider].
func (virtualSchedulerSchema) Schema(huma.Registry) *huma.Schema {
	return text("How the real server of a new connection is chosen, as in ipvsadm(8), the default first.", words(futago.VirtualSchedulers[:])...)
}

// Schema implements [huma.SchemaProvider].
func (virtualForwardingSchema) Schema(huma.Registry) *huma.Schema {
	return text("How packets get to the real servers, the default first: by direct routing, by masquerading, or through a tunnel.", words(futago.VirtualForwardings[:])...)
}

func words[T ~string](all []T) (values []any) {
	for _, w := range all {
		values = append(values, string(w))
	}
	return values
}
