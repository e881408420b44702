package alertfact

import "github.com/futago/futago/internal/fact"

// What the metric history and the rules on it report.
var (
	TooManySeries = fact.Declare(fact.Kind{
		Code: "too-many-series", Params: "limit source count",
		English:        "the limit of {limit} series is reached, so some are not stored[; {source} has the most, {count}]",
		Advice:         "see futago series top, or raise metrics.max_series in the retention policy",
		Japanese:       "系列数が上限の {limit} に達したため、一部を保存していません[。最多は {source} の {count} です]",
		JapaneseAdvice: "futago series top で確認するか、保持ポリシーの metrics.max_series を増やしてください",
	})
)
