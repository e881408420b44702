package alertfact

import "github.com/futago/futago/internal/fact"

// MonitorCorrected ends the alert of a stored monitor that could not report its problem.
var MonitorCorrected = fact.Declare(fact.Kind{
	Code:     "monitor-corrected",
	English:  "the monitor was corrected, disabled or removed",
	Japanese: "監視は修正、無効化、または削除されました",
})
