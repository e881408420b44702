// Package checks turns the monitors that the leader runs into calls of probes, and the
// probes' findings into results.
package checks

import (
	"crypto/tls"
	"fmt"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource"
)

// New returns the checker of a valid check whose node variables are filled in.
func New(c *monitoring.Check, n *futago.Node, keys resource.Keys) monitoring.Checker {
	switch {
	case c.HTTP != nil:
		return newHTTP(c.HTTP, n)
	}
	return monitoring.Constant(fmt.Errorf("a manager cannot run a check of type %q", c.Type().Name))
}

func milliseconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

func latency(start time.Time) monitoring.Item {
	return monitoring.Item{}.With("latency_ms", milliseconds(time.Since(start)))
}

// certificateDays returns the days until the first certificate of the chain expires.
func certificateDays(s *tls.ConnectionState) float64 {
	chain := s.PeerCertificates
	if len(s.VerifiedChains) > 0 {
		chain = s.VerifiedChains[0]
	}
	left := time.Until(chain[0].NotAfter)
	for _, c := range chain {
		left = min(left, time.Until(c.NotAfter))
	}
	return left.Hours() / 24
}
