package scans

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/discovery"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/text/human"
)

const (
	alertFailed = "discovery-failed"
	alertFound  = "discovery-found"
	maxMessage  = 900

	// announced has one document: the ID of the last scan whose new hosts were announced.
	announced     record.Class[uint64] = "discovery notice"
	announcedName string               = "last"
)

// latest returns the last ended scan of a discovery, or nil.
func latest(all []discovery.Scan, name string) *discovery.Scan {
	for i := range slices.Backward(all) {
		if all[i].Discovery == name && !all[i].Open() {
			return &all[i]
		}
	}
	return nil
}

// startDue starts the due discovery that has waited longest. A new or changed one is due at once.
func (s session) startDue(ctx context.Context, all []discovery.Scan, scheduled []discovery.Discovery, view *task.View[*task.Calendars]) error {
	var next *discovery.Scan
	now, oldest := s.Env.Now(), uint64(0)
	for _, d := range scheduled {
		last := cmp.Or(latest(all, d.Name), &discovery.Scan{})
		if d.Disabled || now.Sub(last.Created).Abs() < d.Every.D() && reflect.DeepEqual(last.Settings, d.ScanSettings) {
			continue
		}
		if d.Calendar != "" {
			calendars, err := view.Get(ctx, s.replica)
			if err != nil {
				return err
			} else if c := calendars.Compiled[d.Calendar]; c == nil || !c.Operates(now) {
				continue
			}
		}
		if next == nil || last.ID < oldest {
			next, oldest = &discovery.Scan{Discovery: d.Name, Settings: d.ScanSettings}, last.ID
		}
	}
	if next == nil {
		return nil
	}
	return s.write(ctx, func(b *record.Batch) error { return next.Enqueue(ctx, s.replica.Records(), b, now) })
}

// reportFailures keeps an alert open for each discovery whose last scan was incomplete.
func (s session) reportFailures(ctx context.Context, all []discovery.Scan, scheduled []discovery.Discovery) error {
	var problems []alert.Signal
	complete := map[string]bool{}
	for _, d := range scheduled {
		if last := latest(all, d.Name); last != nil && !d.Disabled {
			complete[d.Name] = last.State == discovery.Complete
			if !complete[d.Name] {
				problems = append(problems, alert.Signal{
					Source: alert.FromSystem, Name: alertFailed, Key: d.Name, Priority: alert.Warning,
					Message: monitoring.Clip(fmt.Sprintf("scan %d is incomplete: %s", last.ID, strings.Join(last.Problems, "; ")), maxMessage),
				})
			}
		}
	}
	alerts, err := s.replica.Alerts(ctx, s.Alerts, alertFailed)
	if err != nil {
		return err
	}
	alerts.RetireGone(alertFailed, alertfact.DiscoveryRemoved.New(), func(name string) bool {
		_, scanned := complete[name]
		return scanned
	})
	alerts.Reconcile(alertFailed, alertfact.ScanComplete.New(), problems...)
	return alerts.Commit(ctx)
}

// reportNew announces the hosts that are no nodes and that the previous scan did not find.
// The notice and its mark are one log entry.
func (s session) reportNew(ctx context.Context, scan, previous *discovery.Scan) error {
	mark, _, errMark := announced.Get(ctx, s.replica.Records(), announcedName)
	if errMark != nil || mark >= scan.ID {
		return errMark
	}
	hosts, errHosts := scan.Hosts(ctx, s.replica.Records())
	earlier, err := cmp.Or(previous, &discovery.Scan{}).Hosts(ctx, s.replica.Records())
	if err = cmp.Or(err, errHosts); err != nil {
		return err
	}
	seen := map[discovery.Target]bool{}
	for _, h := range earlier {
		seen[discovery.Target{Address: h.Address, Via: h.Via}] = true
	}
	var names []string
	for _, h := range discovery.Unknown(s.replica.Machine.Index(), hosts) {
		if !seen[discovery.Target{Address: h.Address, Via: h.Via}] {
			names = append(names, strings.TrimSpace(h.Address.String()+" "+monitoring.Clip(h.Name, 64)))
		}
	}
	var b record.Batch
	if err := announced.Put(&b, announcedName, scan.ID); err != nil {
		return err
	}
	in := alert.Input{Writes: b.Writes}
	if len(names) > 0 {
		in.Signals = []alert.Signal{{
			Source: alert.FromSystem, Name: alertFound, Key: scan.Discovery, Priority: alert.Info,
			Message: fmt.Sprintf("new hosts: %s; see futago discover show %s", human.Few(names), scan.Discovery),
		}}
	}
	return s.Alerts.Submit(ctx, in)
}

// report raises the alerts of scheduled scans.
func (s session) report(ctx context.Context, all []discovery.Scan, scheduled []discovery.Discovery) error {
	for i := range all {
		if scan := &all[i]; scan.Discovery != "" && !scan.Open() {
			if err := s.reportNew(ctx, scan, latest(all[:i], scan.Discovery)); err != nil {
				return err
			}
		}
	}
	return s.reportFailures(ctx, all, scheduled)
}
