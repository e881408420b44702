package monitoring

import (
	"cmp"
	"strings"
)

// Check says what a monitor checks. Exactly one field is set. Fields with the tag vars may
// contain node variables.
type Check struct {
	Ping       *Ping       `json:"ping,omitempty"`
	TCP        *TCP        `json:"tcp,omitempty"`
	DNS        *DNS        `json:"dns,omitempty"`
	NTP        *Endpoint   `json:"ntp,omitempty"`
	HTTP       *HTTP       `json:"http,omitempty"`
	SNMP       *SNMP       `json:"snmp,omitempty"`
	SQL        *SQL        `json:"sql,omitempty"`
	Samba      *Samba      `json:"samba,omitempty"`
	NFS        *NFS        `json:"nfs,omitempty"`
	Prometheus *Prometheus `json:"prometheus,omitempty"`
	Scrape     *Scrape     `json:"scrape,omitzero" since:"3"`
	PromQL     *PromQL     `json:"promql,omitempty"`
	Agent      *NoOptions  `json:"agent,omitempty"`
	Call       *Call       `json:"call,omitzero" since:"5"`

	WindowsService  *WindowsService  `json:"windows_service,omitempty"`
	WindowsResource *WindowsResource `json:"windows_resource,omitempty"`
	WQL             *WQL             `json:"wql,omitempty"`
	EventLog        *EventLog        `json:"event_log,omitempty"`

	CPU     *NoOptions `json:"cpu,omitempty"`
	Memory  *NoOptions `json:"memory,omitempty"`
	Disk    *Disk      `json:"disk,omitempty"`
	DiskIO  *NoOptions `json:"disk_io,omitzero" since:"3"`
	Network *NoOptions `json:"network,omitempty"`
	Process *Process   `json:"process,omitempty"`
	Systemd *Systemd   `json:"systemd,omitempty"`
	Log     *Log       `json:"log,omitempty"`
	Command *Command   `json:"command,omitempty"`

	WindowsCounter *WindowsCounter `json:"windows_counter,omitzero" since:"3"`

	System        *NoOptions `json:"system,omitzero" since:"7"`
	SystemdUnits  *NoOptions `json:"systemd_units,omitzero" since:"7"`
	RAID          *NoOptions `json:"raid,omitzero" since:"7"`
	Bonds         *NoOptions `json:"bonds,omitzero" since:"7"`
	NetworkMounts *NoOptions `json:"network_mounts,omitzero" since:"7"`

	Redis      *Redis      `json:"redis,omitzero" since:"7"`
	Containers *Containers `json:"containers,omitzero" since:"7"`
}

// NoOptions is a check that needs no settings.
type NoOptions struct{}

// Type describes a type of check.
type Type struct {
	Name    string
	OnAgent bool
	// Metrics are the names that thresholds may use. It is empty if the target decides them.
	Metrics []string

	reported []string // those of Metrics that the target gives, and that stay exact
}

// Type returns the type of a valid check.
func (c *Check) Type() Type { return append(c.types(), Type{})[0] }

const trafficMetrics = "in_bps out_bps errors_per_second"

func (c *Check) types() (list []Type) {
	onAgent := false
	add := func(set bool, name, metrics string) {
		if set {
			list = append(list, Type{Name: name, OnAgent: onAgent, Metrics: strings.Fields(metrics)})
		}
	}
	add(c.Ping != nil, "ping", "loss_percent latency_ms")
	add(c.TCP != nil, "tcp", "latency_ms certificate_days")
	add(c.DNS != nil, "dns", "latency_ms answers")
	add(c.NTP != nil, "ntp", "latency_ms offset_ms stratum")
	if c.HTTP != nil {
		numbers := c.HTTP.numberNames()
		list = append(list, Type{Name: "http", Metrics: append(strings.Fields(httpMetrics), numbers...), reported: numbers})
	}
	if c.SNMP != nil {
		add(true, "snmp", snmpMetrics[c.SNMP.Table])
	}
	add(c.SQL != nil, "sql", "")
	add(c.Redis != nil, "redis", "latency_ms used_percent memory_bytes clients")
	add(c.Samba != nil, "samba", "latency_ms")
	add(c.NFS != nil, "nfs", "latency_ms")
	add(c.Prometheus != nil, "prometheus", "value")
	add(c.Scrape != nil, "scrape", "latency_ms samples")
	add(c.PromQL != nil, "promql", "value")
	add(c.Agent != nil, "agent", "connected")
	add(c.Call != nil, "call", "duration_seconds")
	add(c.WindowsService != nil, "windows_service", "running")
	if c.WindowsResource != nil {
		add(true, "windows_resource", windowsMetrics[c.WindowsResource.Type])
	}
	add(c.WQL != nil, "wql", "")
	add(c.EventLog != nil, "event_log", "events")
	onAgent = true
	add(c.CPU != nil, "cpu", "used_percent iowait_percent steal_percent load_per_cpu")
	add(c.Memory != nil, "memory", "used_percent available_bytes swap_percent")
	add(c.Disk != nil, "disk", "used_percent free_bytes inodes_percent")
	add(c.DiskIO != nil, "disk_io", "reads_per_second writes_per_second read_bytes_per_second write_bytes_per_second busy_percent")
	add(c.Network != nil, "network", trafficMetrics)
	add(c.Process != nil, "process", "count")
	add(c.Systemd != nil, "systemd", "active restarts")
	add(c.Log != nil, "log", "files")
	add(c.Command != nil, "command", "")
	add(c.WindowsCounter != nil, "windows_counter", "value")
	add(c.System != nil, "system", "uptime_seconds")
	add(c.SystemdUnits != nil, "systemd_units", "failed")
	add(c.RAID != nil, "raid", "missing")
	add(c.Bonds != nil, "bonds", "up")
	add(c.NetworkMounts != nil, "network_mounts", "latency_ms")
	add(c.Containers != nil, "containers", "containers cpu_percent memory_bytes")
	return list
}

func (c *Check) validate() error {
	switch {
	case c.Ping != nil:
		return require(c.Ping.Count >= 0 && c.Ping.Count <= 20, "count: must be between 1 and 20")
	case c.TCP != nil:
		return cmp.Or(require(c.TCP.Port != 0, "port: is required"), c.TCP.Banner.validate("banner"), c.TCP.validate(), c.TCP.validateStartTLS())
	case c.DNS != nil:
		return c.DNS.validate()
	case c.HTTP != nil:
		return c.HTTP.validate()
	case c.SNMP != nil:
		return c.SNMP.validate()
	case c.SQL != nil:
		return c.SQL.validate()
	case c.Redis != nil:
		return c.Redis.validate()
	case c.Containers != nil && c.Containers.Socket != "":
		return validatePath("socket", c.Containers.Socket)
	case c.Samba != nil:
		return require(c.Samba.Share != "", "share: is required")
	case c.NFS != nil:
		v := c.NFS.Version
		return cmp.Or(validatePath("directory", c.NFS.Directory), require(v == 0 || v == 3 || v == 4, "version: must be 3 or 4"))
	case c.Prometheus != nil:
		return cmp.Or(validateURL(c.Prometheus.URL), require(c.Prometheus.Metric != "", "metric: is required"), c.Prometheus.Trust.validate(), c.Prometheus.Client.validate())
	case c.Scrape != nil:
		return c.Scrape.validate()
	case c.Call != nil:
		return c.Call.validate()
	case c.PromQL != nil:
		return c.PromQL.validate()
	case c.WindowsResource != nil:
		return require(windowsMetrics[c.WindowsResource.Type] != "", "type: must be cpu, memory or disk")
	case c.WQL != nil:
		return c.WQL.validate()
	case c.WindowsCounter != nil:
		return c.WindowsCounter.validate()
	case c.EventLog != nil:
		return c.EventLog.validate()
	case c.Disk != nil && c.Disk.Path != "":
		return validatePath("path", c.Disk.Path)
	case c.Process != nil:
		return c.Process.validate()
	case c.Systemd != nil:
		return require(c.Systemd.Unit != "" && !strings.ContainsAny(c.Systemd.Unit, "*?["), "unit: must name one unit")
	case c.Log != nil:
		return c.Log.validate()
	case c.Command != nil:
		return c.Command.validate()
	}
	return nil
}
