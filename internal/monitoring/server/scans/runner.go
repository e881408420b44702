// Package scans runs discovery on the leader: one scan at a time, in sweeps that are each
// committed, so that the next leader continues.
package scans

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/discovery"
	"github.com/futago/futago/internal/monitoring/discovery/sweep"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/task"
)

const (
	idleInterval = 500 * time.Millisecond
	// sweepSeconds sizes a sweep by the rate, so that a slow scan also shows progress and stops soon.
	sweepSeconds = 5
	// maxResumed ends a scan that may itself be what stops the leaders.
	maxResumed = 5
)

// Runner is the leader's task.
type Runner struct {
	Env    task.Env
	Keys   resource.Keys
	Alerts alert.Sink
	// Probe performs a sweep, on the leader if via is empty.
	Probe func(ctx context.Context, via futago.FacilityID, q *sweep.Request) (sweep.Reply, error)
}

// Run works until ctx is done.
func (r Runner) Run(ctx context.Context) { r.Env.Loop(ctx, "discovery", r.serve) }

type session struct {
	Runner
	replica *task.Replica
}

func (r Runner) serve(ctx context.Context, replica *task.Replica) error {
	if err := replica.Raft.VerifyRead(ctx); err != nil {
		return err
	}
	s := session{r, replica}
	scans, discoveries, calendars := task.WatchAll(discovery.Scans), task.WatchAll(discovery.Discoveries.Records()), task.WatchCalendars()
	sources := task.From(scans, discoveries)
	for reported := (task.Revision{}); ; {
		revision := sources.Revision(replica)
		all, errScans := scans.Get(ctx, replica)
		scheduled, err := discoveries.Get(ctx, replica)
		if err = errors.Join(err, errScans); err == nil && revision != reported && len(all) > 0 {
			reported, err = revision, s.report(ctx, all, scheduled)
		}
		if err != nil {
			return err
		}
		if old := discovery.Expired(all, scheduled); old != nil {
			err = s.write(ctx, func(b *record.Batch) error { return old.Delete(ctx, replica.Records(), b) })
		} else if i := slices.IndexFunc(all, func(s discovery.Scan) bool { return s.Open() }); i >= 0 {
			err = s.run(ctx, all[i])
		} else {
			err = s.startDue(ctx, all, scheduled, calendars)
		}
		if err != nil {
			return err
		}
		select {
		case <-time.After(task.Beat(idleInterval)):
		case <-replica.Closed:
			return nil
		case <-ctx.Done():
			return nil
		}
	}
}

// write commits a batch, and fills it again if a request came first.
func (s session) write(ctx context.Context, fill func(*record.Batch) error) error {
	for log := s.Env.RecordLog(s.replica); ; task.Sleep(ctx, task.MinWait) {
		b, err := record.Begin(ctx, log, discovery.Sequence)
		if err = cmp.Or(err, fill(&b)); err != nil || len(b.Writes) == 0 {
			return err
		}
		if err := log.Write(ctx, b); futago.CodeOf(err) != futago.CodeConflict {
			return err
		}
	}
}

// update changes the stored scan, unless a user has stopped it.
func (s session) update(ctx context.Context, scan *discovery.Scan, hosts []sweep.FoundHost, change func()) error {
	id := scan.ID
	return s.write(ctx, func(b *record.Batch) (err error) {
		if *scan, err = discovery.Get(ctx, s.replica.Records(), id); err != nil || !scan.Open() {
			return err
		}
		change()
		return scan.Put(b, s.Env.Now(), hosts...)
	})
}

func (s session) run(ctx context.Context, scan discovery.Scan) error {
	targets, errTargets := scan.Settings.Targets()
	logins, errLogins := s.logins(ctx, &scan.Settings)
	err := s.update(ctx, &scan, nil, func() {
		if scan.State == discovery.Running {
			scan.Resumed++
		}
		scan.State = discovery.Running
		if scan.Resumed > maxResumed {
			scan.Skip(scan.Left(), fmt.Sprintf("the scan was interrupted %d times", scan.Resumed))
		} else if err := cmp.Or(errTargets, errLogins); err != nil {
			scan.Skip(scan.Left(), err.Error())
		}
	})
	for err == nil && scan.Open() {
		err = s.sweep(ctx, &scan, targets[scan.Total-scan.Left():], logins)
	}
	return err
}

func (s session) logins(ctx context.Context, settings *discovery.ScanSettings) (list []sweep.Login, _ error) {
	credentials, err := settings.SNMPCredentials(ctx, s.replica.Records())
	if len(settings.Credentials) == 0 {
		credentials = []monitoring.Credential{{SNMP: &monitoring.SNMPCredential{Version: "2c"}}, {SNMP: &monitoring.SNMPCredential{Version: "1"}}}
	}
	for _, c := range credentials {
		if err := resource.Open(c.SNMP, s.Keys); err != nil {
			return nil, fmt.Errorf("credential %s: %w", c.Name, err)
		}
		c.SNMP.Port = cmp.Or(settings.SNMPPort, c.SNMP.Port)
		list = append(list, sweep.Login{Name: c.Name, SNMP: *c.SNMP})
	}
	return list, err
}

// sweep probes the first of the remaining targets. If their relay fails, it skips to those of the next.
func (s session) sweep(ctx context.Context, scan *discovery.Scan, left []discovery.Target, logins []sweep.Login) error {
	via, origin := left[0].Via, "manager "+string(s.Env.Member)
	if via != "" {
		origin = "relay " + string(via)
	}
	if end := slices.IndexFunc(left, func(t discovery.Target) bool { return t.Via != via }); end >= 0 {
		left = left[:end]
	}
	q := &sweep.Request{Ports: scan.Settings.TCPPorts(), Logins: logins, Rate: cmp.Or(scan.Settings.Rate, discovery.DefaultRate), NoDNS: scan.Settings.NoDNS}
	for _, t := range left[:min(len(left), sweep.MaxAddresses, q.Rate*sweepSeconds, discovery.MaxHosts-scan.Found)] {
		q.Addresses = append(q.Addresses, t.Address)
	}
	reply, err := s.Probe(ctx, via, q)
	if err != nil && via != "" && ctx.Err() == nil { // another member of a scope may take over
		reply, err = s.Probe(ctx, via, q)
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if err = cmp.Or(err, adopt(&reply, q, via)); err != nil {
		return s.update(ctx, scan, nil, func() {
			scan.Skip(len(left), fmt.Sprintf("%s to %s: %s", left[0].Address, left[len(left)-1].Address, err))
		})
	}
	return s.update(ctx, scan, reply.Hosts, func() {
		scan.Probed += reply.Done
		if !slices.Contains(scan.Probers, reply.Prober) {
			scan.Probers = append(scan.Probers, reply.Prober)
		}
		for _, problem := range reply.Problems {
			scan.AddProblem(origin + ": " + monitoring.OneLine(problem, 2*maxText))
		}
	})
}

const maxText = 200

// adopt refuses a reply that would have nodes made for other addresses or credentials, and bounds its texts.
func adopt(r *sweep.Reply, q *sweep.Request, via futago.FacilityID) error {
	valid := r.Done > 0 && r.Done <= len(q.Addresses) && len(r.Hosts) <= r.Done
	r.Prober = monitoring.OneLine(r.Prober, maxText)
	for i := range r.Hosts {
		h := &r.Hosts[i]
		valid = valid && slices.Contains(q.Addresses, h.Address) && max(len(h.Neighbours), len(h.Addresses), len(h.Traits), len(h.OtherHostKeys)) <= sweep.MaxListed &&
			(h.Credential == "" || slices.ContainsFunc(q.Logins, func(l sweep.Login) bool { return l.Name == h.Credential }))
		h.Via, h.Name, h.Description, h.Inventory = via, monitoring.OneLine(h.Name, maxText), monitoring.OneLine(h.Description, maxText), monitoring.BoundedInventory(h.Inventory)
		for k, key := range h.OtherHostKeys {
			h.OtherHostKeys[k] = monitoring.OneLine(key, maxText/2)
		}
	}
	if !valid {
		return errors.New("the reply does not fit the request")
	}
	return nil
}
