package httpapi

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/operation"
	"github.com/futago/futago/internal/site/service"
)

// NewMaintenance is the body that begins or changes a maintenance.
type NewMaintenance struct {
	Until  time.Time `json:"until" doc:"When it ends automatically; within 30 days."`
	Reason string    `json:"reason,omitempty" maxLength:"200" pattern:"^\\P{C}*$" patternDescription:"one line"`
	Force  bool      `json:"force,omitempty" doc:"Proceed even if the service would stop without that manager."`
}

func (a *API) maintenanceOperations(api huma.API) {
	const path = "/api/v1/maintenance/{member}"
	tags := []string{"cluster"}
	type putInput struct {
		Member string `path:"member" maxLength:"64" pattern:"^([^w]|..+)$" patternDescription:"a, b or a node of a pair" doc:"a, b or a node of a pair."`
		Body   NewMaintenance
	}
	change(a, api, huma.Operation{
		OperationID: "put-maintenance", Method: http.MethodPut, Path: path, Tags: tags, Summary: "Start or change a manager's maintenance",
		Description: "That manager transfers leadership and leads only if the other one cannot; its absence is expected. " +
			"The response is sent once the other manager leads, or after 5 s, and at a floating address at once. The status shows the current maintenance. " +
			"It is refused while the other manager is in maintenance. For a node of a pair, it moves the failover groups, and withholds the node's own alerts. " +
			"With wait, the response comes once the leadership and the groups have left the host.",
	}, rest.Only(futago.RoleAdmin), func(ctx context.Context, who service.Actor, in *putInput) (*body[groupdef.MaintenanceStatus], error) {
		warn := a.noteInterruptions(ctx, futago.MemberID(in.Member))
		m, err := a.o.Services.Cluster.PutMaintenance(ctx, who, futago.Maintenance{
			Member: futago.MemberID(in.Member), Until: in.Body.Until, Reason: in.Body.Reason,
		}, in.Body.Force)
		warn(err)
		if err != nil {
			return nil, err
		}
		st, err := a.o.Services.Cluster.Status(ctx)
		if err == nil && who.Repeated { // it may have ended since
			_, err = a.maintenanceOf(ctx, m.Member)
		}
		var status groupdef.MaintenanceStatus
		if err == nil {
			status = a.withEvacuation(ctx, m, &st)
		} else { // the maintenance has begun all the same
			status = withUnknownGroups(m, err)
		}
		reportOutcome(ctx, status.Progress)
		return &body[groupdef.MaintenanceStatus]{status}, nil
	})
	read(a, api, huma.Operation{
		OperationID: "get-maintenance", Path: path, Tags: tags, Summary: "A host's maintenance, and whether its failover groups have left",
		Description: "It is safe to stop the host once evacuation.empty is true. 404 means that the host is not in maintenance.",
	}, rest.Only(futago.RoleViewer), func(ctx context.Context, in *struct {
		Consistent
		Member string `path:"member" maxLength:"64" pattern:"^([^w]|..+)$" patternDescription:"a, b or a node of a pair" doc:"a, b or a node of a pair."`
	},
	) (*body[groupdef.MaintenanceStatus], error) {
		if err := a.verify(ctx, in.Consistent); err != nil {
			return nil, err
		}
		status, err := a.maintenanceOf(ctx, futago.MemberID(in.Member))
		if err == nil {
			reportOutcome(ctx, status.Progress)
		}
		return &body[groupdef.MaintenanceStatus]{status}, err
	})
	change(a, api, huma.Operation{
		OperationID: "end-maintenance", Method: http.MethodDelete, Path: path, Tags: tags, Summary: "End a manager's maintenance",
		Description: "Its absence is reported again. It does not take leadership back.",
	}, rest.Only(futago.RoleAdmin), func(ctx context.Context, who service.Actor, in *struct {
		Member string `path:"member" maxLength:"64" pattern:"^([^w]|..+)$" patternDescription:"a, b or a node of a pair" doc:"a, b or a node of a pair."`
	},
	) (*nothing, error) {
		return nil, a.o.Services.Cluster.EndMaintenance(ctx, who, futago.MemberID(in.Member))
	})
}

// maintenanceOf returns the current maintenance of a manager's host or a pair's node.
func (a *API) maintenanceOf(ctx context.Context, host futago.MemberID) (status groupdef.MaintenanceStatus, _ error) {
	st, errStatus := a.o.Services.Cluster.Status(ctx)
	hosts, errHosts := a.services(ctx).Groups.GroupHosts(ctx)
	if err := cmp.Or(errStatus, errHosts); err != nil {
		return status, err
	}
	active := groupdef.ActiveMaintenance(st.Maintenance, hosts, st.Now)
	i := slices.IndexFunc(active, func(m futago.Maintenance) bool { return m.Member == host })
	if i < 0 {
		return status, futago.Errorf(futago.CodeNotFound, "host %s is not in maintenance", host)
	}
	return a.withEvacuation(ctx, active[i], &st), nil
}

// withEvacuation adds to a maintenance whether the groups have left its host.
func (a *API) withEvacuation(ctx context.Context, m futago.Maintenance, st *futago.ClusterStatus) groupdef.MaintenanceStatus {
	list, err := a.services(ctx).Groups.Groups(ctx)
	if err != nil {
		return withUnknownGroups(m, err)
	}
	evacuation := groupdef.Evacuate(m.Member, groupdef.IsOnlyManager(st, m.Member), list)
	outcome := operation.Judged(operation.Maintenance(m.Member), groupdef.JudgeMaintenance(m.Member, &evacuation, st))
	return groupdef.MaintenanceStatus{Maintenance: m, Evacuation: &evacuation, Progress: outcome}
}

func withUnknownGroups(m futago.Maintenance, cause error) groupdef.MaintenanceStatus {
	unknown := &groupdef.Evacuation{Groups: []groupdef.EvacuatedGroup{}, Unknown: cause.Error()}
	return groupdef.MaintenanceStatus{Maintenance: m, Evacuation: unknown, Progress: operation.Maintenance(m.Member)}
}
