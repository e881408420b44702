package monitoring

import (
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/alertfact"
)

var _ = declare(Type{
	Name:          "bonds",
	OnAgent:       true,
	PartOfHost:    true,
	Metrics:       []string{"up"},
	failure:       alert.Warning,
	optional:      everyMetric,
	missing:       failsUntilAccepted(alertfact.BondLinkGone), // a link whose card has died leaves its bond
	failureAdvice: "link-down",
})
