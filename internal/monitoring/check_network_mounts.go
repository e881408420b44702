package monitoring

import "github.com/futago/futago/internal/alert"

var _ = declare(Type{
	Name:          "network_mounts",
	OnAgent:       true,
	PartOfHost:    true,
	Metrics:       []string{"latency_ms"},
	failure:       alert.Warning,
	optional:      everyMetric,
	failureAdvice: "network-mount",
})
