package balancer

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/futago/futago/internal/failover/lb"
)

func serverDesc(name, help string, more ...string) *prometheus.Desc {
	return prometheus.NewDesc("futago_lb_server_"+name, help, append([]string{"service", "server", "node"}, more...), nil)
}

var (
	descRunning = prometheus.NewDesc("futago_lb_service_running", "1 while a director reports the virtual service.", []string{"service"}, nil)

	descState          = serverDesc("state", "1 for the state of a real server.", "state")
	descWeight         = serverDesc("weight", "Weight in the kernel's table.")
	descActive         = serverDesc("active_connections", "Established TCP connections.")
	descInactive       = serverDesc("inactive_connections", "Other TCP connections, and UDP flows.")
	descConnections    = serverDesc("connections_total", "Connections scheduled.")
	descPackets        = serverDesc("packets_total", "Packets forwarded.", "direction")
	descBytes          = serverDesc("bytes_total", "Bytes forwarded.", "direction")
	descConnectionRate = serverDesc("connections_per_second", "The kernel's estimate of new connections.")
	descPacketRate     = serverDesc("packets_per_second", "The kernel's estimate of packets forwarded.", "direction")
	descByteRate       = serverDesc("bytes_per_second", "The kernel's estimate of bytes forwarded.", "direction")
)

// Collector exports the status that it returns as metrics.
type Collector func() []lb.Service

// Describe implements [prometheus.Collector].
func (Collector) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{
		descRunning, descState, descWeight, descActive, descInactive, descConnections, descPackets, descBytes, descConnectionRate, descPacketRate, descByteRate,
	} {
		ch <- d
	}
}

// Collect implements [prometheus.Collector].
func (c Collector) Collect(ch chan<- prometheus.Metric) {
	for _, v := range c() {
		if v.Director == "" {
			ch <- prometheus.MustNewConstMetric(descRunning, prometheus.GaugeValue, 0, v.Name)
			continue
		}
		ch <- prometheus.MustNewConstMetric(descRunning, prometheus.GaugeValue, 1, v.Name)
		for _, s := range v.Servers {
			emit := func(d *prometheus.Desc, kind prometheus.ValueType, value uint64, more ...string) {
				ch <- prometheus.MustNewConstMetric(d, kind, float64(value), append([]string{v.Name, s.Address.String(), string(s.Node)}, more...)...)
			}
			traffic := func(t lb.Traffic, kind prometheus.ValueType, connections, packets, bytes *prometheus.Desc) {
				emit(connections, kind, t.Connections)
				emit(packets, kind, t.PacketsIn, "in")
				emit(packets, kind, t.PacketsOut, "out")
				emit(bytes, kind, t.BytesIn, "in")
				emit(bytes, kind, t.BytesOut, "out")
			}
			emit(descState, prometheus.GaugeValue, 1, string(s.State))
			emit(descWeight, prometheus.GaugeValue, uint64(s.Weight))
			emit(descActive, prometheus.GaugeValue, uint64(s.Active))
			emit(descInactive, prometheus.GaugeValue, uint64(s.Inactive))
			traffic(s.Total, prometheus.CounterValue, descConnections, descPackets, descBytes)
			traffic(s.Rate, prometheus.GaugeValue, descConnectionRate, descPacketRate, descByteRate)
		}
	}
}
