package workfact

// The facts of paused triggers.
var (
	WasPaused = declare("was-paused", "trigger", "trigger {trigger} was paused", "トリガー {trigger} は一時停止中でした")
	IsPaused  = declare("is-paused", "until by comment", "paused until {until} by {by}[: {comment}]", "{by} が {until} まで一時停止しています[: {comment}]")

	TriggersPaused = declare("triggers-paused", "units until by comment",
		"{by} has paused the triggers[ of {units}] until {until}[: {comment}]", "{by} が[ {units} の]トリガーを {until} まで一時停止しました[: {comment}]")
	TriggersResumed = declare("triggers-resumed", "units by", "{by} has resumed the triggers[ of {units}]", "{by} が[ {units} の]トリガーを再開しました")
	AllArePaused    = advise("all-are-paused", "", "the triggers of all units are paused", "resume them all, and pause those that are to stay paused",
		"すべてのユニットのトリガーが一時停止中です", "すべてを再開してから、必要なユニットだけを一時停止してください")
	TimeOutOfRange = declare("time-out-of-range", "field", "{field}: the time must be within the next 400 days", "{field}: 400 日以内の将来の時刻を指定してください")
)

// The facts of starts that are planned once, or narrowed to some nodes.
var (
	PlannedOnce = declare("planned-once", "at trigger", "planned for {at} as trigger {trigger}", "トリガー {trigger} として {at} に予定しました")
	AtIsNoDay   = declare("at-is-no-day", "", "at excludes day and its options", "at は day とそのオプションと同時には指定できません")
	NotInScopes = advise("not-in-scopes", "node unit", "node {node} is in no scope that unit {unit} runs on", "see futago job plan {unit}",
		"ノード {node} は、ユニット {unit} が実行されるどのスコープにも含まれていません", "futago job plan {unit} を確認してください")
)
