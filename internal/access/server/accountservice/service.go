// Package accountservice answers the requests about users, tokens, sign-ins and the audit trail.
package accountservice

import (
	"context"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/manager/serve"
)

// Service implements [service.Accounts].
type Service struct {
	*serve.Host
	// Trail queues this manager's audit entries, and FlushTrail commits them if it can.
	Trail      *access.Trail
	FlushTrail func(context.Context)
}
