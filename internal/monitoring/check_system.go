package monitoring

import "github.com/futago/futago/internal/alert"

var _ = declare(Type{
	Name:       "system",
	OnAgent:    true,
	PartOfHost: true,
	Metrics:    []string{"uptime_seconds"},
	failure:    alert.Warning,
	optional:   everyMetric,
})
