package monitors

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"sync"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/checks"
	"github.com/futago/futago/internal/monitoring/device"
	"github.com/futago/futago/internal/monitoring/discovery/prober"
	"github.com/futago/futago/internal/monitoring/discovery/sweep"
	"github.com/futago/futago/internal/monitoring/eventlog"
)

// relay performs the network checks of other nodes.
type relay struct {
	mu       sync.Mutex
	site     json.RawMessage
	profiles func() (*device.Set, error)
}

// setProfiles keeps an unchanged set, because checks detect their devices again with a new one.
func (r *relay) setProfiles(site json.RawMessage) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(site) == 0 || bytes.Equal(site, r.site) {
		return
	}
	r.site, r.profiles = site, sync.OnceValues(func() (*device.Set, error) {
		var p device.Portable
		strict := json.NewDecoder(bytes.NewReader(site))
		strict.DisallowUnknownFields()
		if err := strict.Decode(&p); err != nil {
			return nil, errors.Join(errOutdated, err)
		}
		return p.Set()
	})
}

func (r *relay) currentProfiles(context.Context) (*device.Set, error) {
	r.mu.Lock()
	profiles := r.profiles
	r.mu.Unlock()
	if profiles == nil {
		return nil, errors.New("the leader has sent none")
	}
	return profiles()
}

// opened stands in for the cluster's keys, which an agent does not have. Its secrets are plain text.
type opened struct{}

func (opened) Open(s futago.Secret) (string, error) { return s.Reveal(), nil }
func (opened) Seal(string) (futago.Secret, error)   { return "", errors.ErrUnsupported }

func (r *relay) checker(a *monitoring.Assignment, o *outbox) monitoring.Checker {
	n, secrets := a.Target.Opened()
	var check monitoring.Checker
	if s := a.Check.SNMP; s != nil && s.Profiled() {
		check = checks.Device(&device.Reader{Table: s.Table, AllStates: monitoring.IsOn(s.AllStates)}, n, opened{}, r.currentProfiles)
	} else if a.Check.EventLog != nil {
		check = eventlog.Remote(a.Check.EventLog, n, opened{}, a.Timeout.D(), eventCursor{a, o})
	} else if a.Check.SQL != nil && a.Target.Local && staysOnHost(&a.Check) {
		check = checks.OwnSQL(a.Check.SQL, n)
	} else {
		check = checks.New(&a.Check, n, opened{})
	}
	return check.Selecting(a.Selection).Masked(monitoring.NewMask(&a.Check, secrets...))
}

// sweep probes addresses for discovery.
func (r *relay) sweep(ctx context.Context, request json.RawMessage) (json.RawMessage, error) {
	var q sweep.Request
	profiles, err := r.currentProfiles(ctx)
	if err := errors.Join(err, json.Unmarshal(request, &q)); err != nil {
		return nil, err
	}
	reply, err := prober.Run(ctx, &q, profiles)
	if err != nil {
		return nil, err
	}
	return json.Marshal(reply)
}

// walk reads a page of SNMP variables, or of discovered hosts, that fits into a report.
func (r *relay) walk(ctx context.Context, a *monitoring.Assignment) (json.RawMessage, error) {
	if a.Sweep != nil {
		return r.sweep(ctx, a.Sweep)
	}
	var q device.WalkRequest
	if err := json.Unmarshal(a.Walk, &q); err != nil {
		return nil, err
	}
	n, _ := a.Target.Opened()
	page, err := checks.Walk(ctx, q, n, opened{}, a.Timeout.D())
	if err != nil {
		return nil, err
	}
	for {
		doc, err := json.Marshal(page)
		half := len(page.Variables) / 2
		if err != nil || len(doc) <= maxReport || half == 0 {
			return doc, err
		}
		page.Variables, page.Next = page.Variables[:half], page.Variables[half-1].OID
	}
}
