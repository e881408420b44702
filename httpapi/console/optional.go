package console

import "github.com/futago/futago/internal/private"

// sharedReaders are the optional interfaces behind pages that custom roles can open.
type sharedReaders interface {
	alertReader
	balancerReader
	forecaster
	monitorReader
	noteReader
	siteReader
	objectLister
	triggerReader
	unitReader
	workReader
}

type completeBackend interface {
	sharedReaders
	auditReader
	guestReader
}

type completeRole interface {
	sharedReaders
	customRole
}

type completeChanges interface {
	alertOperator
	clusterOperator
	noteWriter
	workOperator
}

// Complete does nothing. A call compiles only if a backend, a custom role's view of it and
// the changes of forms have every interface that the console looks for at run time.
func Complete(private.Key, completeBackend, completeRole, completeChanges) {}
