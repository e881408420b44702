package groupapi

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/service"
)

func guestRoutes(r routes) {
	tags, path := []string{"guests"}, kinds.Guests.Path()+"/{name}/probes/{probe}"
	status := huma.Operation{
		OperationID: "list-guest-status", Path: guest.StatusPath, Tags: tags, Summary: "List guests and the state of their probes",
		Description: "The leader keeps it in memory; a standby asks it.",
	}
	rest.Errors(&status, http.StatusNotFound)
	type statusInput struct {
		rest.Consistent
		Guest string `query:"guest" maxLength:"64" doc:"Only this guest."`
	}
	rest.Handle(r, status, rest.Only(futago.RoleViewer), func(ctx context.Context, groups service.Groups, in *statusInput) ([]guest.Status, error) {
		return groups.GuestStatus(ctx, in.Guest)
	})

	type loadInput struct {
		rest.Named
		ProbeCondition
		Probe      string `path:"probe" maxLength:"64"`
		Hypervisor string `query:"hypervisor" maxLength:"64" doc:"Also set the guest's hypervisor."`
		Body       guest.Probe
	}
	rest.Do(r, huma.Operation{
		OperationID: "load-probe", Method: http.MethodPut, Path: path, Tags: tags, Summary: "Add or replace one probe of a guest",
		Description: "Creates the guest if necessary. Its host then loads the probe, and the guest status shows the result.",
	}, rest.Only(kinds.Guests.Write), func(ctx context.Context, _ service.Groups, in *loadInput) error {
		if in.Body.Name != in.Probe {
			return futago.Errorf(futago.CodeInvalid, "body.name: %q differs from %q in the path", in.Body.Name, in.Probe).WithAction("send the same name in both")
		}
		return editGuest(ctx, r, in.Name, true, in.check(in.Probe), func(g *guest.Guest) {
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
		rest.Named
		ProbeCondition
		Probe string `path:"probe" maxLength:"64"`
	}
	rest.Do(r, huma.Operation{
		OperationID: "unload-probe", Method: http.MethodDelete, Path: path, Tags: tags, Summary: "Remove one probe of a guest",
		Description: "Succeeds if the guest has no such probe.",
	}, rest.Only(kinds.Guests.Write), func(ctx context.Context, _ service.Groups, in *unloadInput) error {
		return editGuest(ctx, r, in.Name, false, in.check(in.Probe), func(g *guest.Guest) {
			g.Probes = slices.DeleteFunc(g.Probes, func(p guest.Probe) bool { return p.Name == in.Probe })
		})
	})
}

// ProbeCondition has the preconditions of a change of one probe.
type ProbeCondition struct {
	IfMatch     string `header:"If-Match" doc:"Change only the probe with this revision, as the guest status shows it."`
	IfNoneMatch string `header:"If-None-Match" doc:"With *, create but never replace."`
}

// check returns the test of a guest's stored probe.
func (c ProbeCondition) check(probe string) func(*guest.Guest) error {
	return func(g *guest.Guest) error {
		revision := ""
		i := slices.IndexFunc(g.Probes, func(p guest.Probe) bool { return p.Name == probe })
		if i >= 0 {
			revision = g.Probes[i].Revision()
		}
		if !(resource.Change{IfMatch: c.IfMatch, IfNoneMatch: c.IfNoneMatch}).Allows(revision) {
			return fmt.Errorf("probe %s: %w", probe, resource.ErrPrecondition)
		}
		return nil
	}
}

// editGuest changes a guest, and starts again if another change came first.
func editGuest(ctx context.Context, r routes, name string, create bool, check func(*guest.Guest) error, edit func(*guest.Guest)) error {
	who := r.Actor(ctx)
	for {
		g := guest.Guest{Name: name}
		old, err := r.Caller(ctx).Objects.GetObject(ctx, kinds.Guests, name)
		c := resource.Change{IfMatch: old.Revision}
		if err == nil {
			err = json.Unmarshal(old.Value, &g)
		} else if create && futago.CodeOf(err) == futago.CodeNotFound {
			c.IfNoneMatch, err = "*", nil
		}
		if err == nil {
			err = check(&g)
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
		if _, err = r.Caller(ctx).Objects.ChangeObjects(ctx, who, kinds.Guests, c); !errors.Is(err, resource.ErrPrecondition) {
			return err
		}
	}
}
