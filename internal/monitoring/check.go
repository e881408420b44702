package monitoring

// Check says what a monitor checks. Exactly one field is set. Fields with the tag vars may
// contain node variables. Each field has its [Type] in the file check_NAME.go.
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
	Scrape     *Scrape     `json:"scrape,omitzero"`
	PromQL     *PromQL     `json:"promql,omitempty"`
	Agent      *NoOptions  `json:"agent,omitempty"`
	Call       *Call       `json:"call,omitzero"`

	WindowsService  *WindowsService  `json:"windows_service,omitempty"`
	WindowsResource *WindowsResource `json:"windows_resource,omitempty"`
	WQL             *WQL             `json:"wql,omitempty"`
	EventLog        *EventLog        `json:"event_log,omitempty"`

	CPU     *NoOptions `json:"cpu,omitempty"`
	Memory  *NoOptions `json:"memory,omitempty"`
	Disk    *Disk      `json:"disk,omitempty"`
	DiskIO  *NoOptions `json:"disk_io,omitzero"`
	Network *NoOptions `json:"network,omitempty"`
	Process *Process   `json:"process,omitempty"`
	Systemd *Systemd   `json:"systemd,omitempty"`
	Log     *Log       `json:"log,omitempty"`
	Command *Command   `json:"command,omitempty"`

	WindowsCounter *WindowsCounter `json:"windows_counter,omitzero"`

	System        *NoOptions `json:"system,omitzero"`
	SystemdUnits  *NoOptions `json:"systemd_units,omitzero"`
	RAID          *NoOptions `json:"raid,omitzero"`
	Bonds         *NoOptions `json:"bonds,omitzero"`
	NetworkMounts *NoOptions `json:"network_mounts,omitzero"`

	Redis      *Redis      `json:"redis,omitzero"`
	Containers *Containers `json:"containers,omitzero"`
}

// NoOptions is a check that needs no settings.
type NoOptions struct{}
