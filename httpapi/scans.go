package httpapi

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/discovery"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/repository"
)

type scanBackend interface {
	ScanRecords() (record.Reader, error)
	WriteScans(ctx context.Context, a Actor, fill func(record.Reader, *record.Batch) error) error
}

type (
	scanInput struct {
		Consistent
		ID uint64 `path:"id"`
	}
	proposalInput struct {
		Consistent
		discovery.ScanSelection
		ID uint64 `path:"id"`
	}
	acceptInput struct {
		ID   uint64 `path:"id"`
		Body *discovery.ScanSelection
	}
	stopScanInput struct {
		ID uint64 `path:"id"`
	}
)

// scanOperations are closed to custom roles, because a scan sends credentials to any address.
func (a *API) scanOperations(api huma.API) {
	operation := func(id, path, summary, description string) huma.Operation {
		op := huma.Operation{OperationID: id, Method: http.MethodPost, Path: discovery.ScansPath + path, Tags: []string{"repository"}, Summary: summary, Description: description}
		errorsOf(&op, http.StatusNotFound)
		return op
	}
	read(a, api, operation("list-scans", "", "List the scans of discovery", "The oldest first."), futago.RoleViewer, a.listScans)
	read(a, api, operation("get-scan", "/{id}", "Get a scan", "Poll it until its state is complete or incomplete."), futago.RoleViewer, a.getScan)
	read(a, api, operation("get-scan-proposal", "/{id}/proposal", "Get what a scan proposes", "Compares its findings with the current configuration."), futago.RoleViewer,
		func(ctx context.Context, in *proposalInput) (*body[discovery.ScanProposal], error) {
			p, _, err := a.scanProposal(ctx, in)
			return &body[discovery.ScanProposal]{p}, err
		})
	change(a, api, operation("start-scan", "", "Start a scan", "Returns at once, and changes no configuration."), futago.RoleOperator, a.startScan)
	change(a, api, operation("stop-scan", "/{id}/stop", "Stop a scan", "Its findings so far stay."), futago.RoleOperator, a.stopScan)
	change(a, api, operation("accept-scan", "/{id}/accept", "Accept what a scan proposes", "Returns what was stored. A repeated request stores what is still missing."),
		futago.RoleOperator, a.acceptScan)
}

func (a *API) scanRecords(ctx context.Context, c Consistent) (record.Reader, error) {
	b, err := optional[scanBackend](a)
	if err = cmp.Or(a.verify(ctx, c), err); err != nil {
		return nil, err
	}
	return b.ScanRecords()
}

func (a *API) listScans(ctx context.Context, in *struct{ Consistent }) (*body[[]discovery.Scan], error) {
	r, err := a.scanRecords(ctx, in.Consistent)
	if err != nil {
		return nil, err
	}
	all, err := discovery.Scans.Scan(ctx, r, record.Range{})
	return &body[[]discovery.Scan]{append([]discovery.Scan{}, all...)}, err
}

func (a *API) getScan(ctx context.Context, in *scanInput) (*body[discovery.Scan], error) {
	r, err := a.scanRecords(ctx, in.Consistent)
	if err != nil {
		return nil, err
	}
	s, err := discovery.Get(ctx, r, in.ID)
	return &body[discovery.Scan]{s}, err
}

func (a *API) startScan(ctx context.Context, who Actor, in *body[discovery.ScanSettings]) (*body[discovery.Scan], error) {
	b, err := optional[scanBackend](a)
	if err != nil {
		return nil, err
	}
	x, err := a.repository(ctx, Consistent{})
	if err != nil {
		return nil, err
	}
	s := discovery.Scan{By: who.Name, Request: who.Proposal.String(), Settings: in.Body}
	err = b.WriteScans(ctx, who, func(r record.Reader, batch *record.Batch) error {
		if err := s.Settings.Check(ctx, r, x); err != nil {
			return err
		}
		return s.Enqueue(ctx, r, batch, a.o.Now())
	})
	return &body[discovery.Scan]{s}, err
}

func (a *API) stopScan(ctx context.Context, who Actor, in *stopScanInput) (*body[discovery.Scan], error) {
	b, err := optional[scanBackend](a)
	if err != nil {
		return nil, err
	}
	var s discovery.Scan
	err = b.WriteScans(ctx, who, func(r record.Reader, batch *record.Batch) (err error) {
		if s, err = discovery.Get(ctx, r, in.ID); err != nil || !s.Open() {
			return err
		}
		s.Skip(s.Left(), who.Name+" stopped the scan")
		return s.Put(batch, a.o.Now())
	})
	return &body[discovery.Scan]{s}, err
}

func (a *API) scanProposal(ctx context.Context, in *proposalInput) (p discovery.ScanProposal, w discovery.Writes, _ error) {
	r, err := a.scanRecords(ctx, in.Consistent)
	if err != nil {
		return p, w, err
	}
	s, err := discovery.Get(ctx, r, in.ID)
	if err != nil {
		return p, w, err
	}
	hosts, errHosts := s.Hosts(ctx, r)
	site, available, errSite := a.templateSite(ctx, Consistent{})
	credentials, err := listed(ctx, a, monitoring.Credentials)
	if err := cmp.Or(errHosts, errSite, err); err != nil {
		return p, w, err
	}
	return discovery.Propose(discovery.Site{Site: site, Templates: available, Credentials: credentials}, &s, hosts, in.ScanSelection)
}

// nextStep returns the actor of one of a request's several changes. Those of a repeated
// request differ from the first ones, so they must not share IDs.
func nextStep(who Actor) Actor {
	_, _ = rand.Read(who.Proposal[:]) // never fails
	return who
}

func (a *API) acceptScan(ctx context.Context, who Actor, in *acceptInput) (*body[discovery.ScanProposal], error) {
	if _, err := optional[scanBackend](a); err != nil {
		return nil, err
	}
	var p discovery.ScanProposal
	var w discovery.Writes
	request := &resource.Request{}
	differences, err := a.o.Backend.ChangeRepository(resource.WithRequest(ctx, request), nextStep(who), func(e *repository.Edit) (err error) {
		if p, w, err = a.scanProposal(ctx, &proposalInput{ID: in.ID, ScanSelection: *cmp.Or(in.Body, &discovery.ScanSelection{})}); err != nil {
			return err
		} else if p.Scan.Open() {
			return futago.Errorf(futago.CodeConflict, "scan %d is still %s", in.ID, p.Scan.State).WithAction("wait, or run futago discover stop %d", in.ID)
		}
		return e.Import(w.Repository, false)
	})
	if err != nil {
		return nil, err
	}
	p.Notes = append(p.Notes, request.Notes...)
	for _, d := range differences {
		draftOf(ctx).Changes = append(draftOf(ctx).Changes, access.ImportChange(d))
	}
	if err = storeAccepted(ctx, a, who, alert.Dependencies, w.Dependencies); err == nil {
		err = storeAccepted(ctx, a, who, monitoring.Monitors, w.Monitors)
	}
	if err != nil {
		return nil, fmt.Errorf("the nodes are stored, but not all their dependencies and monitors; accept the scan again for the rest: %w", err)
	}
	return &body[discovery.ScanProposal]{p}, nil
}

func storeAccepted[T any](ctx context.Context, a *API, who Actor, k *resource.Declaration[T], list []T) error {
	const perChange = 500
	for part := range slices.Chunk(list, perChange) {
		var c resource.Change
		for i := range part {
			doc, err := json.Marshal(&part[i])
			if err != nil {
				return err
			}
			c.Set = append(c.Set, doc)
		}
		stored, err := a.objects(ctx).ChangeObjects(ctx, nextStep(who), k, c)
		if err != nil {
			return err
		}
		for _, o := range stored {
			draftOf(ctx).Changes = append(draftOf(ctx).Changes, access.Change{Object: objectKey{k, o.Name}.String(), After: o.Value})
		}
	}
	return nil
}
