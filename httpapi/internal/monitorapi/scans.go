package monitorapi

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/discovery"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/service"
)

type (
	scanInput struct {
		rest.Consistent
		ID uint64 `path:"id"`
	}
	proposalInput struct {
		rest.Consistent
		discovery.ScanSelection
		ID uint64 `path:"id"`
	}
	acceptInput struct {
		ID   uint64 `path:"id"`
		Body *discovery.ScanSelection
	}
	scanRequest struct {
		discovery.ScanSettings
		Community resource.Secret `json:"community,omitempty" maxLength:"255" doc:"An SNMP community to try first. It is stored as a new credential, which accepted nodes name."`
	}
	stopScanInput struct {
		ID uint64 `path:"id"`
	}
)

// scanRoutes are closed to custom roles, because a scan sends credentials to any address.
func scanRoutes(r routes) {
	operation := func(id, method, path, summary, description string) huma.Operation {
		op := huma.Operation{OperationID: id, Method: method, Path: discovery.ScansPath + path, Tags: []string{"repository"}, Summary: summary, Description: description}
		rest.Errors(&op, http.StatusNotFound)
		return op
	}
	rest.Handle(r, operation("list-scans", http.MethodGet, "", "List the scans of discovery", "The oldest first."), rest.Only(futago.RoleViewer), listScans)
	rest.Handle(r, operation("get-scan", http.MethodGet, "/{id}", "Get a scan", "Poll it until its state is complete or incomplete."), rest.Only(futago.RoleViewer), getScan)
	rest.Handle(r, operation("get-scan-proposal", http.MethodGet, "/{id}/proposal", "Get what a scan proposes", "Compares its findings with the current configuration."), rest.Only(futago.RoleViewer),
		func(ctx context.Context, _ service.Monitors, in *proposalInput) (discovery.ScanProposal, error) {
			p, _, err := scanProposal(ctx, r.Caller(ctx), in)
			return p, err
		})
	rest.Handle(r, operation("start-scan", http.MethodPost, "", "Start a scan", "Returns at once. Only a community changes the configuration."), rest.Only(futago.RoleOperator), scanChanges{r}.startScan)
	rest.Handle(r, operation("stop-scan", http.MethodPost, "/{id}/stop", "Stop a scan", "Its findings so far stay."), rest.Only(futago.RoleOperator), scanChanges{r}.stopScan)
	rest.Handle(r, operation("accept-scan", http.MethodPost, "/{id}/accept", "Accept what a scan proposes", "Stores all or nothing, up to 500 dependencies and 500 monitors, and returns it. "+
		"A larger proposal is stored in parts, and a repeated request stores what is still missing."),
		rest.Only(futago.RoleOperator), scanChanges{r}.acceptScan)
}

func listScans(ctx context.Context, monitors service.Monitors, _ *struct{ rest.Consistent }) ([]discovery.Scan, error) {
	r, err := monitors.ScanRecords()
	if err != nil {
		return nil, err
	}
	all, err := discovery.Scans.Scan(ctx, r, record.Range{})
	return append([]discovery.Scan{}, all...), err
}

func getScan(ctx context.Context, monitors service.Monitors, in *scanInput) (discovery.Scan, error) {
	r, err := monitors.ScanRecords()
	if err != nil {
		return discovery.Scan{}, err
	}
	return discovery.Get(ctx, r, in.ID)
}

// scanChanges has the handlers that start, stop and accept scans.
type scanChanges struct{ rest.Server }

func (h scanChanges) startScan(ctx context.Context, monitors service.Monitors, in *rest.Body[scanRequest]) (discovery.Scan, error) {
	who := h.Actor(ctx)
	x, err := h.Caller(ctx).Nodes.Repository(ctx)
	if err != nil {
		return discovery.Scan{}, err
	}
	s := discovery.Scan{By: who.Name, Request: who.Proposal.String(), Settings: in.Body.ScanSettings}
	enqueue := func(r record.Reader, batch *record.Batch) error {
		if err := in.Body.Check(ctx, r, x); err != nil {
			return err
		}
		return s.Enqueue(ctx, r, batch, h.Now())
	}
	if in.Body.Community == "" {
		err = monitors.WriteScans(ctx, who, enqueue)
		return s, err
	}
	r, err := monitors.ScanRecords()
	if err != nil {
		return s, err
	}
	name := "snmp-" + s.Request[:8] // a repeated request finds the same one
	s.Settings.Credentials = append([]string{name}, s.Settings.Credentials...)
	if err := s.Settings.Validate(); err != nil {
		return s, err
	}
	credential := monitoring.Credential{Name: name, Description: s.Settings.Ranges[0], SNMP: &monitoring.SNMPCredential{Community: in.Body.Community}}
	if err := h.setCredential(ctx, credential, &resource.Records{Sequence: discovery.Sequence, Fill: enqueue}); err != nil {
		return s, err
	}
	return discovery.Requested(ctx, r, s.Request)
}

// setCredential stores a credential and some records in one entry.
func (h scanChanges) setCredential(ctx context.Context, c monitoring.Credential, beside *resource.Records) error {
	doc, err := json.Marshal(c)
	if err != nil {
		return err
	}
	who := h.Actor(ctx)
	who.Request.Beside = beside
	change := resource.Change{Set: []json.RawMessage{doc}}
	_, err = h.Caller(ctx).Objects.ChangeObjects(ctx, who, monitoring.Credentials, change)
	return err
}

func (h scanChanges) stopScan(ctx context.Context, monitors service.Monitors, in *stopScanInput) (discovery.Scan, error) {
	who := h.Actor(ctx)
	var s discovery.Scan
	err := monitors.WriteScans(ctx, who, func(r record.Reader, batch *record.Batch) (err error) {
		if s, err = discovery.Get(ctx, r, in.ID); err != nil || !s.Open() {
			return err
		}
		s.Skip(s.Left(), who.Name+" stopped the scan")
		return s.Put(batch, h.Now())
	})
	return s, err
}

func scanProposal(ctx context.Context, c rest.Caller, in *proposalInput) (p discovery.ScanProposal, w discovery.Writes, _ error) {
	r, err := c.Monitors.ScanRecords()
	if err != nil {
		return p, w, err
	}
	s, err := discovery.Get(ctx, r, in.ID)
	if err != nil {
		return p, w, err
	}
	hosts, errHosts := s.Hosts(ctx, r)
	site, available, errSite := templateSite(ctx, c)
	credentials, err := service.All(ctx, c.Objects, monitoring.Credentials)
	if err := cmp.Or(errHosts, errSite, err); err != nil {
		return p, w, err
	}
	return discovery.Propose(discovery.Site{Site: site, Templates: available, Credentials: credentials}, &s, hosts, in.ScanSelection)
}

// nextStep returns the actor of one of a request's several changes. Those of a repeated
// request differ from the first ones, so they must not share IDs.
func nextStep(who service.Actor) service.Actor {
	_, _ = rand.Read(who.Proposal[:]) // never fails
	return who
}

func (h scanChanges) acceptScan(ctx context.Context, _ service.Monitors, in *acceptInput) (discovery.ScanProposal, error) {
	who := h.Actor(ctx)
	var p discovery.ScanProposal
	var later []resource.Objects
	request := who.Request
	differences, err := h.Caller(ctx).ChangeRepository(ctx, nextStep(who), func(e *node.Edit) (err error) {
		var w discovery.Writes
		if p, w, err = scanProposal(ctx, h.Caller(ctx), &proposalInput{ID: in.ID, ScanSelection: *cmp.Or(in.Body, &discovery.ScanSelection{})}); err != nil {
			return err
		} else if p.Scan.Open() {
			return futago.Errorf(futago.CodeConflict, "scan %d is still %s", in.ID, p.Scan.State).WithAction("wait, or run futago discover stop %d", in.ID)
		}
		request.Along, later, err = splitAccepted(&w)
		if err != nil {
			return err
		}
		return e.Import(w.Repository, false)
	})
	if err != nil {
		return discovery.ScanProposal{}, err
	}
	p.Notes, request.Notes = append(p.Notes, request.Notes...), nil
	for _, d := range differences {
		h.Audit(ctx).Changes = append(h.Audit(ctx).Changes, access.ImportChange(d))
	}
	request.Along = nil
	for _, part := range later {
		_, err := h.Caller(ctx).Objects.ChangeObjects(ctx, nextStep(who), part.Kind, resource.Change{Set: part.Set})
		if err != nil {
			return discovery.ScanProposal{}, fmt.Errorf("the nodes are stored, but not all their dependencies and monitors; accept the scan again for the rest: %w", err)
		}
	}
	return p, nil
}

// acceptedPerEntry is how many objects of one kind a log entry takes.
const acceptedPerEntry = 500

// splitAccepted returns the objects that fit into the entry of the nodes, and the parts that must follow it.
func splitAccepted(w *discovery.Writes) (along, later []resource.Objects, _ error) {
	dependencies, errDependencies := inParts(alert.Dependencies, w.Dependencies)
	monitors, errMonitors := inParts(monitoring.Monitors, w.Monitors)
	all, err := slices.Concat(dependencies, monitors), cmp.Or(errDependencies, errMonitors)
	if len(dependencies) > 1 || len(monitors) > 1 {
		return nil, all, err
	}
	return all, nil, err
}

func inParts[T any](k *resource.Declaration[T], list []T) (parts []resource.Objects, _ error) {
	for some := range slices.Chunk(list, acceptedPerEntry) {
		part := resource.Objects{Kind: k}
		for i := range some {
			doc, err := json.Marshal(&some[i])
			if err != nil {
				return nil, err
			}
			part.Set = append(part.Set, doc)
		}
		parts = append(parts, part)
	}
	return parts, nil
}

// Proposal returns what a scan proposes, or nil while it runs.
func Proposal(ctx context.Context, c rest.Caller, id uint64) (*discovery.ScanProposal, error) {
	scan, err := getScan(ctx, c.Monitors, &scanInput{ID: id})
	if err != nil || scan.Open() {
		return nil, err
	}
	p, _, err := scanProposal(ctx, c, &proposalInput{ID: id})
	return &p, err
}
