package manager_test

import (
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/integration/simagent"
	"github.com/futago/futago/internal/futago"
)

func TestTwinsBehindNAT(t *testing.T) {
	admin := newAdmin(t)
	s, address := admin.s, netip.MustParseAddr("192.168.0.11")
	admin.await("status", `"cluster_version":9`)
	putNode := func(id string) {
		admin.do(200, "PUT", "nodes/"+id, fmt.Sprintf(`{"id":%q,"platform":"linux","host_names":["db1"],"addresses":["192.168.0.11"]}`, id))
	}
	enrol := func(token map[string]any) (*simagent.Agent, error) {
		a, err := simagent.Enrol(t.Context(), s.agentToken(admin.at, token), "db1")
		s.must(err)
		t.Cleanup(a.Close)
		_, err = a.Poll(t.Context(), address, 0)
		return a, err
	}
	expect := func(a *simagent.Agent, node futago.FacilityID) {
		t.Helper()
		_, err := a.Poll(t.Context(), address, 0)
		s.must(err)
		list := s.agents(admin.at)
		i := slices.IndexFunc(list, func(status futago.AgentStatus) bool { return status.ID == a.ID })
		if got := list[i].Serves; !slices.Equal(got, []futago.FacilityID{node}) {
			t.Errorf("it serves %v, want %s", got, node)
		}
	}

	putNode("tokyo-db1")
	tokyo, err := enrol(map[string]any{})
	s.must(err)
	putNode("cloud-db1")
	expect(tokyo, "tokyo-db1")

	if _, err := enrol(map[string]any{}); futago.CodeOf(err) != futago.CodeConflict || !strings.Contains(err.Error(), tokyo.ID) {
		t.Errorf("a second host with an ordinary token: %v", err)
	}
	cloud, err := enrol(map[string]any{"facilities": []string{"cloud-db1"}})
	s.must(err)
	expect(cloud, "cloud-db1")

	admin.do(204, "POST", "switch", "")
	admin.at = s.leader(admin.at)
	expect(tokyo, "tokyo-db1")
	s.must(tokyo.Renew(t.Context()))
	expect(tokyo, "tokyo-db1")
}

func TestOnlyAcceptedSendersAct(t *testing.T) {
	admin := newAdmin(t)
	s := admin.s
	admin.await("status", `"cluster_version":9`)
	send := func(from, text string) {
		d := net.Dialer{LocalAddr: &net.UDPAddr{IP: net.ParseIP(from)}}
		c, err := d.DialContext(t.Context(), "udp", net.JoinHostPort(s.hosts[admin.at], syslogPort))
		s.must(err)
		defer c.Close()
		_, err = fmt.Fprintf(c, "<30>Nov 22 03:04:05 db2 app: %s", text)
		s.must(err)
		s.recorded(admin.at, text)
	}
	const own, stranger, other = "127.9.0.1", "127.9.0.2", "127.9.0.3"
	admin.do(200, "PUT", "nodes/db2", `{"id":"db2","platform":"linux","host_names":["db2"],"addresses":["`+own+`"]}`)
	admin.do(200, "PUT", "jobs/u", `{"id":"u","jobs":[{"id":"j","approval":{"question":"{{trigger.message}}"}}]}`)
	admin.do(204, "PUT", "triggers/t", `{"name":"t","start":{"unit":"u"},"event":{"pattern":"disk full","from":["db2"]}}`)
	admin.do(200, "PUT", "rules/link", linkRule)

	send(stranger, "disk full, forged")
	admin.await("alerts?name=sender-ignored", stranger)
	send(own, "disk full, really")
	if sessions := admin.await("sessions", "really"); strings.Contains(sessions, "forged") {
		t.Errorf("a stranger has started a job: %s", sessions)
	}

	send(own, "port 1 down")
	send(stranger, "port 2 down")
	send(other, "port 1 up")
	send(stranger, "port 2 up") // it has raised that alert
	send(own, "port 3 down")
	open := admin.await("alerts?name=link", "port 3 down")
	if !strings.Contains(open, "port 1 down") || strings.Contains(open, "port 2 down") {
		t.Errorf("open alerts: %s", open)
	}

	admin.do(200, "PATCH", "settings/intake", `{"accepted_senders":["127.9.0.0/24"]}`)
	send(stranger, "disk full, relayed")
	admin.await("sessions", "relayed")

	admin.do(200, "PUT", "nodes/osaka-db2", `{"id":"osaka-db2","platform":"linux","host_names":["db2"]}`)
	admin.do(204, "PUT", "triggers/o", `{"name":"o","start":{"unit":"u"},"event":{"pattern":"fan failed","from":["osaka-db2"]}}`)
	send(stranger, "fan failed")
	admin.await("sessions", `"node":"osaka-db2"`)
}
