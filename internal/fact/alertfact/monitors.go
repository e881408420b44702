package alertfact

import "github.com/futago/futago/internal/fact"

// What monitors report.
var (
	// PartlyOK ends the outage of a whole check while some of its items have problems.
	PartlyOK = fact.Declare(fact.Kind{
		Code:     "partly-ok",
		English:  "the check has data again; some of its items are not healthy, and have their own alerts",
		Japanese: "データの取得が再開しました。一部の項目は正常でなく、個別のアラートがあります",
	})
)
