// Package eventservice answers the requests about events and the settings of their intake.
package eventservice

import (
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/manager/serve"
)

// Service implements [service.Events].
type Service struct {
	*serve.Host
	// Sealer seals the passphrases of SNMP users.
	Sealer *member.Keys
	// Changed returns a channel that the next commit of events closes.
	Changed func() <-chan struct{}
	// Go starts a goroutine that the manager waits for, once it has closed Closing.
	Go      func(func())
	Closing <-chan struct{}
}
