package manager_test

import (
	"encoding/json"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/failover/guest/wire"
	"github.com/futago/futago/internal/futago"
)

// fakeGuest loads whatever it is sent, and raises one record for each probe.
func fakeGuest(t *testing.T, socket string) {
	l, err := new(net.ListenConfig).Listen(t.Context(), "unix", socket)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	go func() {
		c, err := l.Accept()
		if err != nil {
			return
		}
		defer c.Close()
		var state wire.State
		in, out := json.NewDecoder(c), json.NewEncoder(c)
		for r := (wire.Request{}); in.Decode(&r) == nil; r.Set = nil {
			if r.Set != nil {
				state = wire.State{Revision: r.Set.Revision, Kernel: "<script>"}
				for _, p := range r.Set.Probes {
					state.Probes = append(state.Probes, guest.ProbeStatus{Name: p.Name, Revision: p.Revision()})
					_ = out.Encode(wire.Message{Record: &guest.Record{Probe: p.Name, Severity: futago.SeverityError, Text: "seen"}})
				}
			}
			_ = out.Encode(wire.Message{State: &state})
		}
	}()
}

func TestGuests(t *testing.T) {
	t.Parallel()
	s := newSite(t, member.ThirdVoteRegister).steadyPair()
	at := s.leader(futago.MemberA)
	admin := s.awaitRecords(at)
	cfg, start := s.enrolMonitored(t, at)
	dir := filepath.Join(cfg.DataDir, "guests")
	s.must(os.Mkdir(dir, 0o700))
	const disk = `{"name":"disk","disk":{}}`
	admin.do(422, "PUT", "guests/mine/probes/disk", disk)
	for name, hypervisor := range map[string]string{"mine": "n1", "theirs": "n2"} {
		admin.do(200, "PUT", "nodes/"+name, fmt.Sprintf(`{"id":%q,"platform":"linux"}`, name))
		admin.do(204, "PUT", "guests/"+name+"/probes/disk?hypervisor="+hypervisor, disk)
		fakeGuest(t, filepath.Join(dir, name+".serial"))
	}
	operator := s.withToken(at, "operator")
	operator.do(403, "PUT", "guests/mine/probes/disk", disk)
	operator.do(403, "DELETE", "guests/mine/probes/disk", "")
	operator.do(403, "PUT", "guests/mine", `{"name":"mine"}`)
	admin.do(404, "GET", "guest-status?guest=none", "")

	start()
	s.awaitReply(at.Peer(), "/guest-status", `"guest":"mine","state":"running","host":"agent n1".*"loaded".*"guest":"theirs","state":"absent","problem":"agent n1 may not host the guest, because it serves no node of hypervisor n2"`)
	s.awaitReply(at, "/events?facility=mine", `"disk: seen"`)
	if page, _ := operator.do(200, "GET", "/guests", ""); !strings.Contains(page, "&lt;script&gt;") {
		t.Errorf("the console shows:\n%s", page)
	}
	if events, _ := admin.do(200, "GET", "events?facility=theirs", ""); strings.Contains(events, guest.Tag) {
		t.Errorf("the agent reported for a guest of another hypervisor: %s", events)
	}

	report := func() {
		s.eventually("a report of the other manager's host", func() error {
			const body = `{"stream":"s","number":1,"events":[{"guest":"theirs","probe":"disk","severity":"err","text":"once"}]}`
			client := s.asks(futago.MemberB).Client(at)
			defer client.CloseIdleConnections()
			res, err := client.Post("https://member"+guest.MemberPath, "application/json", strings.NewReader(body)) //nolint:noctx // the manager bounds it
			if err != nil {
				return err
			}
			defer res.Body.Close()
			var reply struct{ Error json.RawMessage }
			if err := json.NewDecoder(res.Body).Decode(&reply); err != nil || reply.Error != nil {
				return fmt.Errorf("%s: %w", reply.Error, err)
			}
			return nil
		})
	}
	report()
	s.mustStop(at)
	at = at.Peer()
	report()
	s.awaitReply(at, "/events?facility=theirs", "disk: once")
	if events, _ := s.rest(at, 200, "GET", "/events?facility=theirs", ""); strings.Count(events, "disk: once") != 1 {
		t.Errorf("want one event of a report that was repeated to the next leader: %s", events)
	}
	s.rest(at, 204, "PUT", "/guests/mine/probes/memory", `{"name":"memory","memory":{}}`)
	s.rest(at, 204, "DELETE", "/guests/mine/probes/disk", "")
	s.awaitReply(at, "/guest-status?guest=mine", `"probes":\[\{"name":"memory"[^{]*"loaded"\}\]`)
}
