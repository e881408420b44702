package monitoring

var _ = declare(Type{
	Name:    "ntp",
	Metrics: []string{"latency_ms", "offset_ms", "stratum"},
})
