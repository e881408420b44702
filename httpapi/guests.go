package httpapi

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"

	"github.com/danielgtaylor/huma/v2"
	"github.com/go-chi/chi/v5"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
)

type guestBackend interface {
	GuestReport(ctx context.Context, a futago.Agent, r guest.Report) (guest.Reply, error)
	GuestStatus(ctx context.Context, name string) ([]guest.Status, error)
}

func (a *API) guestOperations(api huma.API) {
	tags, path := []string{"guests"}, kinds.Guests.Path()+"/{name}/probes/{probe}"
	status := huma.Operation{
		OperationID: "list-guest-status", Path: guest.StatusPath, Tags: tags, Summary: "List guests and the state of their probes",
		Description: "The leader keeps it in memory; a standby asks it.",
	}
	errorsOf(&status, http.StatusNotFound)
	type statusInput struct {
		Consistent
		Guest string `query:"guest" maxLength:"64" doc:"Only this guest."`
	}
	read(a, api, status, futago.RoleViewer, func(ctx context.Context, in *statusInput) (*body[[]guest.Status], error) {
		if err := a.verify(ctx, in.Consistent); err != nil {
			return nil, err
		}
		b, err := optional[guestBackend](a)
		if err != nil {
			return nil, err
		}
		list, err := b.GuestStatus(ctx, in.Guest)
		return &body[[]guest.Status]{list}, err
	})

	type loadInput struct {
		Named
		Probe      string `path:"probe" maxLength:"64"`
		Hypervisor string `query:"hypervisor" maxLength:"64" doc:"Also set the guest's hypervisor."`
		Body       guest.Probe
	}
	change(a, api, huma.Operation{
		OperationID: "load-probe", Method: http.MethodPut, Path: path, Tags: tags, Summary: "Add or replace one probe of a guest",
		Description: "Creates the guest if necessary. Its host then loads the probe, and the guest status shows the result.",
	}, kinds.Guests.Write, func(ctx context.Context, who Actor, in *loadInput) (*nothing, error) {
		if in.Body.Name != in.Probe {
			return nil, futago.Errorf(futago.CodeInvalid, "body.name: %q differs from %q in the path", in.Body.Name, in.Probe).WithAction("send the same name in both")
		}
		return nil, a.editGuest(ctx, who, in.Name, true, func(g *guest.Guest) {
			if in.Hypervisor != "" {
				g.Hypervisor = futago.FacilityID(in.Hypervisor)
			}
			if i := slices.IndexFunc(g.Probes, func(p guest.Probe) bool { return p.Name == in.Probe }); i >= 0 {
				g.Probes[i] = in.Body
			} else {
				g.Probes = append(g.Probes, in.Body)
			}
		})
	})

	type unloadInput struct {
		Named
		Probe string `path:"probe" maxLength:"64"`
	}
	change(a, api, huma.Operation{
		OperationID: "unload-probe", Method: http.MethodDelete, Path: path, Tags: tags, Summary: "Remove one probe of a guest",
		Description: "Succeeds if the guest has no such probe.",
	}, kinds.Guests.Write, func(ctx context.Context, who Actor, in *unloadInput) (*nothing, error) {
		return nil, a.editGuest(ctx, who, in.Name, false, func(g *guest.Guest) {
			g.Probes = slices.DeleteFunc(g.Probes, func(p guest.Probe) bool { return p.Name == in.Probe })
		})
	})
}

// editGuest changes a guest, and starts again if another change came first.
func (a *API) editGuest(ctx context.Context, who Actor, name string, create bool, edit func(*guest.Guest)) error {
	for {
		g := guest.Guest{Name: name}
		old, err := a.objects(ctx).GetObject(ctx, kinds.Guests, name)
		c := resource.Change{IfMatch: old.Revision}
		if err == nil {
			err = json.Unmarshal(old.Value, &g)
		} else if create && futago.CodeOf(err) == futago.CodeNotFound {
			c.IfNoneMatch, err = "*", nil
		}
		if err != nil {
			return err
		}
		edit(&g)
		doc, err := json.Marshal(g)
		if err != nil {
			return err
		}
		c.Set = []json.RawMessage{doc}
		if _, err = a.objects(ctx).ChangeObjects(ctx, who, kinds.Guests, c); !errors.Is(err, resource.ErrPrecondition) {
			return err
		}
	}
}

func (a *API) agentGuestRoutes(r chi.Router) {
	b, err := optional[guestBackend](a)
	if err != nil {
		return
	}
	r.Post(guest.AgentPath, agentCall(a, guest.MaxReportBytes, func(w http.ResponseWriter, r *http.Request, who futago.Agent, in guest.Report) {
		reply, err := b.GuestReport(r.Context(), who, in)
		a.reply(w, r, reply, err)
	}))
}
