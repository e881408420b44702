package manager

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"runtime/pprof"
	"slices"
	"time"

	"github.com/pelletier/go-toml/v2"
	"github.com/prometheus/common/expfmt"

	"github.com/futago/futago/internal/cluster/supportbundle"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/processlog"
)

// Diag writes the archive about all members: their status and the merged time
// line, and a folder about each host.
func (s clusterService) Diag(ctx context.Context, since time.Time, begin func(ctx context.Context, name string) io.Writer) error {
	m := s.m
	now := m.now().UTC()
	status := m.status(ctx)
	report, err := s.Diary(ctx, since)
	if err != nil {
		return err
	}
	a := supportbundle.New(begin(ctx, "futago-diag-"+m.node.ClusterName+"-"+now.Format("20060102T150405Z")+".tar.gz"), now)
	switches := supportbundle.Source{Name: "switches.txt", Write: func(w io.Writer) error {
		list, err := s.Switches(ctx, 0, recentSwitches)
		for _, sw := range list {
			fmt.Fprintln(w, sw.At.UTC().Format(time.RFC3339), "term", sw.Term, sw)
		}
		return err
	}}
	if err := a.Add("", asJSON("status.json", status), switches, supportbundle.Source{
		Name: "timeline.txt", Write: func(w io.Writer) error { return report.WriteTimeline(w, time.UTC) },
	}); err != nil {
		return err
	}
	for _, id := range m.ids() {
		if id == m.node.Member {
			err = a.Add(string(id), m.ownDiag(since)...)
		} else {
			err = m.peerDiag(ctx, a, id, since)
		}
		if err != nil {
			return err
		}
	}
	return a.Close()
}

// peerDiag takes over what another member says about its host.
func (m *Manager) peerDiag(ctx context.Context, a *supportbundle.Archive, id futago.MemberID, since time.Time) error {
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	body, err := m.link.Fetch(ctx, id, peerDiag+sinceQuery(since))
	if err != nil {
		return a.Add(string(id), supportbundle.Text("missing.txt", problem(err)+"\n"))
	}
	return errors.Join(a.Merge(string(id), body), body.Close())
}

func (m *Manager) writeOwnDiag(w io.Writer, since time.Time) error {
	a := supportbundle.New(w, m.now().UTC())
	return errors.Join(a.Add("", m.ownDiag(since)...), a.Close())
}

// masked are settings without what only the devices should know: communities are
// passwords, and what is sealed here might be opened elsewhere.
func masked(s futago.IntakeSettings) futago.IntakeSettings {
	s.Communities = slices.Repeat([]string{futago.Masked}, len(s.Communities))
	s.CustomTrapTokens = slices.Repeat([]string{futago.Masked}, len(s.CustomTrapTokens))
	s.SNMPUsers = slices.Clone(s.SNMPUsers)
	for i := range s.SNMPUsers {
		s.SNMPUsers[i].AuthPass, s.SNMPUsers[i].PrivPass = futago.Masked, futago.Masked
	}
	return s
}

// ownDiag is all that this process can say about itself and its host without
// telling a secret.
func (m *Manager) ownDiag(since time.Time) []supportbundle.Source {
	node := m.dir.Node()
	node.Invitation = ""
	return append([]supportbundle.Source{
		asJSON("member.json", m.localStatus()), asJSON("node.json", node), asJSON("settings.json", masked(*m.intakeSettings())),
		{Name: "config.toml", Write: func(w io.Writer) error { return toml.NewEncoder(w).Encode(m.cfg) }},
		{Name: "diary.jsonl", Write: func(w io.Writer) error {
			records, err := processlog.Read(m.dir.Path(), since)
			enc := json.NewEncoder(w)
			for _, r := range records {
				err = errors.Join(err, enc.Encode(r))
			}
			return err
		}},
		// Grouped: listing each one would stop the process for too long.
		{Name: "goroutines.txt", Write: func(w io.Writer) error { return pprof.Lookup("goroutine").WriteTo(w, 1) }},
		{Name: "cpu.pprof", Write: writeCPUProfile},
		{Name: "metrics.txt", Write: m.writeMetrics},
	}, supportbundle.Host(m.dir.Path())...)
}

// profileTime is how long a support bundle samples what each manager is doing.
const profileTime = 2 * time.Second

func writeCPUProfile(w io.Writer) error {
	if err := pprof.StartCPUProfile(w); err != nil {
		return err
	}
	time.Sleep(profileTime)
	pprof.StopCPUProfile()
	return nil
}

func (m *Manager) writeMetrics(w io.Writer) error {
	families, err := m.registry.Gather()
	enc := expfmt.NewEncoder(w, expfmt.NewFormat(expfmt.TypeTextPlain))
	for _, f := range families {
		err = errors.Join(err, enc.Encode(f))
	}
	return err
}

func asJSON(name string, v any) supportbundle.Source {
	return supportbundle.Source{Name: name, Write: func(w io.Writer) error {
		enc := json.NewEncoder(w)
		enc.SetIndent("", "  ")
		return enc.Encode(v)
	}}
}
