package httpapi

import (
	"github.com/futago/futago/httpapi/console"
	"github.com/futago/futago/internal/private"
)

// completeBackend has every interface that the API looks for at run time. A backend that
// lacks one silently loses a feature, so a test fails unless each is listed here.
type completeBackend interface {
	Backend
	alertBackend
	auditBackend
	balancerBackend
	batchBackend
	contactBackend
	defineBackend
	deviceBackend
	directoryBackend
	fenceBackend
	fleetBackend
	forwardBackend
	fullBackend
	guestBackend
	linkBackend
	metricBackend
	monitorBackend
	noteBackend
	notedBackend
	objectBackend
	proposalBackend
	purgeBackend
	receiverBackend
	censusBackend
	referenceBackend
	ruleBackend
	safeguardBackend
	scanBackend
	secretKeyBackend
	ssoBackend
	winrmBackend
}

// A custom role's view has all that the API asks of it.
var _ interface {
	alertBackend
	batchBackend
	defineBackend
	metricBackend
	monitorBackend
	noteBackend
	objectBackend
} = (*roleView)(nil)

// Complete returns b. It compiles only if b supports every feature of the API and the console.
func Complete(k private.Key, b completeBackend) Backend {
	console.Complete(k, b, (*roleView)(nil), form{})
	return b
}
