// Package arrivals stamps the messages of stream receivers.
package arrivals

import (
	"time"

	"github.com/futago/futago/internal/futago"
)

type appender interface {
	Append(recs []futago.Received) (last uint64, err error)
}

type stamper interface {
	Stamp() (at time.Time, release func())
}

// Stamp returns the current time. If the producer is the spool's, the watermark does not
// pass that time until release is called. The receivers' own interfaces are released, and
// cannot require this.
func Stamp(producer appender) (at time.Time, release func()) {
	if s, ok := producer.(stamper); ok {
		return s.Stamp()
	}
	return time.Now(), func() {}
}
