package packaging

import (
	"encoding/binary"
	"flag"
	"fmt"
	"io"
	"runtime"
	"strings"
	"testing"
	"time"
)

var costMinutes = flag.Int("minutes", 10, "how long BenchmarkAgent measures")

// zabbixAgent is where make bench-agent unpacks that package.
const zabbixAgent = "../build/zabbix-agent2/usr/sbin/zabbix_agent2"

// zabbixKeys are what the template "Linux by Zabbix agent" reads each minute of one file system, disk and interface.
const zabbixKeys = `agent.ping system.uptime system.localtime system.users.num system.cpu.num system.cpu.intr system.cpu.switches
	system.cpu.load[all,avg1] system.cpu.load[all,avg5] system.cpu.load[all,avg15] proc.num proc.num[,,run]
	system.cpu.util[,idle] system.cpu.util[,user] system.cpu.util[,system] system.cpu.util[,nice] system.cpu.util[,iowait]
	system.cpu.util[,steal] system.cpu.util[,interrupt] system.cpu.util[,softirq] system.cpu.util[,guest] system.cpu.util[,guest_nice]
	vm.memory.size[total] vm.memory.size[available] vm.memory.size[pavailable] system.swap.size[,total] system.swap.size[,free]
	vfs.fs.size[/,used] vfs.fs.size[/,total] vfs.fs.size[/,pused] vfs.fs.inode[/,pfree] vfs.file.contents[/proc/diskstats]
	net.if.in[lo] net.if.out[lo] net.if.in[lo,errors] net.if.out[lo,errors] net.if.in[lo,dropped] net.if.out[lo,dropped]`

const startAgents = `
	serve agent futago-linux-$ARCH
	m node set host --platform linux --address "$HOST"
	m token agent --facility host --install sh | at host sh
	m monitor add linux-host host
	cp "$ZABBIX" host/local/bin
	printf 'Server=0.0.0.0/0\nLogType=console\nPidFile=/run/zabbix.pid\nControlSocket=/run/zabbix.sock\nPluginSocket=/run/plugin.sock\n' >host/etc/zabbix.conf
	unit host zabbix.service '[Service]\nExecStart=/usr/local/bin/zabbix_agent2 -c /etc/zabbix.conf'
	unit host exporter.service '[Service]\nExecStart=prometheus-node-exporter --collector.systemd --collector.systemd.private'
	at host systemctl start zabbix exporter
	await says ':10050 ' at host ss -Hltn
	await says 'linux-units +host.* ok' m monitor status
	await says 'node_systemd_unit_state' curl -sS --noproxy '*' "http://$HOST:9100/metrics"
`

// usageOfAgents writes each one's clock ticks, with those of the programs that it has started, and its resident pages.
const usageOfAgents = `
	for unit in futago-agent exporter zabbix; do
		at host cat /proc/"$(at host systemctl show --value -p MainPID $unit)"/stat | sed 's/.*) //' | awk '{ print $12 + $13 + $14 + $15, $22 }'
	done >usage
`

// BenchmarkAgent measures the agent with linux-host beside the node exporter with its systemd collector, and
// Zabbix agent 2. All three run on one idle host, and are read once a minute.
func BenchmarkAgent(b *testing.B) {
	const warmUp, msPerTick, pagesPerMiB = 3, 10, 256
	needContainers(b)
	s := newSite(b, "host")
	s.env = append(s.env, "ARCH="+runtime.GOARCH, "HOST="+s.Lab.Addr("host").String(), "ZABBIX="+s.source+"/packaging/"+zabbixAgent)
	shell(b, `CGO_ENABLED=0 go build -o "$OUT" ./cmd/futago-agent`, "OUT="+s.Scratch("agent"))
	s.bootDebian("host")
	s.on("a", hostPrelude+startAgents)
	var before, after [3]agentUsage
	minute := time.NewTicker(time.Minute)
	defer minute.Stop()
	for i := range warmUp + *costMinutes {
		if i == warmUp {
			before = s.agentUsage()
		}
		s.on("a", `curl -fsS --compressed --noproxy '*' -o /dev/null "http://$HOST:9100/metrics"`)
		for key := range strings.FieldsSeq(zabbixKeys) {
			s.askZabbix(key)
		}
		<-minute.C
	}
	after = s.agentUsage()
	for i, name := range []string{"futago", "exporter", "zabbix"} {
		b.ReportMetric(msPerTick*(after[i].ticks-before[i].ticks)/float64(*costMinutes), name+"-ms/min")
		b.ReportMetric(after[i].pages/pagesPerMiB, name+"-MiB")
	}
	b.ReportMetric(0, "ns/op")
}

type agentUsage struct{ ticks, pages float64 }

func (s *site) agentUsage() (all [3]agentUsage) {
	s.on("a", hostPrelude+usageOfAgents)
	lines := strings.NewReader(read(s.t, s.Scratch("usage")))
	for i := range all {
		if _, err := fmt.Fscan(lines, &all[i].ticks, &all[i].pages); err != nil {
			s.t.Fatal(err)
		}
	}
	return all
}

// askZabbix is one passive check.
func (s *site) askZabbix(key string) {
	conn, err := s.Lab.Host("a").DialContext(s.t.Context(), "tcp", s.Lab.Host("host").AddrPort(10050).String())
	if err != nil {
		s.t.Fatal(err)
	}
	defer conn.Close()
	_, err = conn.Write(append(binary.LittleEndian.AppendUint64([]byte("ZBXD\x01"), uint64(len(key))), key...))
	reply, errRead := io.ReadAll(conn)
	if err != nil || errRead != nil || len(reply) == 0 || strings.Contains(string(reply), "ZBX_NOTSUPPORTED") {
		s.t.Fatalf("%s: %q, %v, %v", key, reply, err, errRead)
	}
}
