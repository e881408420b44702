package command

import (
	"net/netip"
	"time"

	"github.com/futago/futago/internal/futago"
)

// groupExample has every field of a group in one place or another.
func groupExample() futago.Group {
	second := futago.Duration(time.Second)
	return futago.Group{
		Name: "files", Description: "the file server", Hosts: []futago.MemberID{futago.MemberB, futago.MemberA}, Manual: true, Failback: true, Apart: []string{"print"},
		StopWithin: 20 * second, Revision: 3,
		Resources: []futago.GroupResource{
			{Name: "disk", Mount: &futago.GroupMount{Device: "/dev/sdb1", Path: "/srv", Type: "xfs", Options: "noatime"}, StartTimeout: second, StopTimeout: second},
			{Name: "ip", After: []string{"disk"}, Address: &futago.GroupAddress{Address: netip.MustParsePrefix("192.0.2.20/24"), Interface: "eth0"}},
			{Name: "smbd", After: []string{"ip"}, Unit: &futago.GroupUnit{Unit: "smbd.service"}},
			{Name: "index", After: []string{"disk"}, Exec: &futago.GroupExec{Start: "/srv/start", Stop: "/srv/stop", Async: true, User: "index", Log: "/srv/log"}},
			{Name: "web", VirtualService: &futago.GroupVirtualService{
				Address: netip.MustParseAddr("192.0.2.20"), Port: 80, Protocol: "tcp", Scheduler: "wrr", Forwarding: futago.ForwardNAT, PersistenceTimeout: 300 * second,
				RealServers: []futago.RealServer{{Address: netip.MustParseAddr("10.0.0.1"), Port: 8080, Weight: new(2)}},
			}},
		},
		Monitors: []futago.GroupMonitor{
			{
				Name: "smbd", Target: "smbd", Process: &futago.MonitorProcess{Resource: "smbd", PIDFile: "/run/smbd.pid", Name: "smbd"},
				Interval: second, Timeout: second, Retries: 2, Restarts: 3, Moves: new(2), Final: futago.FinalStop,
			},
			{Name: "share", Samba: &futago.MonitorSamba{Share: "s", Server: "192.0.2.20", User: "u", PasswordFile: "/etc/p"}},
			{Name: "export", NFS: &futago.MonitorNFS{Directory: "/srv", Server: "192.0.2.20", Port: 2049}},
			{Name: "port", TCP: &futago.MonitorTCP{Address: "192.0.2.20:445"}},
			{Name: "page", HTTP: &futago.MonitorHTTP{URL: "https://192.0.2.20/", Contains: "ok", Insecure: true}},
			{Name: "ping", Ping: &futago.MonitorPing{Addresses: []netip.Addr{netip.MustParseAddr("192.0.2.1")}, Quorum: 1}},
			{Name: "link", Interface: &futago.MonitorInterface{Name: "eth0"}, Always: true},
			{Name: "room", Disk: &futago.MonitorDisk{Directory: "/srv", MinFree: 1 << 30}},
			{Name: "check", Command: &futago.MonitorCommand{Command: "true", User: "nobody"}},
		},
	}
}
