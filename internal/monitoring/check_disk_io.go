package monitoring

var _ = declare(Type{
	Name:    "disk_io",
	OnAgent: true,
	bounded: true,
	Metrics: []string{"reads_per_second", "writes_per_second", "read_bytes_per_second", "write_bytes_per_second", "busy_percent"},
})
