package owed

// What a lost history leaves of the work.
var (
	AllUnknown = advise("all-unknown", "since count units",
		"the history from {since} is lost, so it is unknown whether some jobs of {units} have run (pieces of work: {count})",
		"list them with futago job owed, and accept, retry or waive each",
		"{since} 以降の履歴が失われたため、{units} の一部のジョブが実行されたか不明です（作業 {count} 件）",
		"futago job owed で一覧を確認し、それぞれ完了扱い、再試行、または免除してください")
	NoneUnknown  = declare("none-unknown", "", "no work of the lost history is unknown any more", "失われた履歴の作業で、結果が不明なものはなくなりました")
	StaysUnknown = declare("stays-unknown", "jobs", "still unknown, and not run now: {jobs}", "結果が不明のまま、今回は実行しません: {jobs}")
	Corrected    = declare("corrected", "variable jobs", "{variable} has a new value[, and these kept jobs ran with the old one: {jobs}]",
		"{variable} は新しい値になります[。保持される次のジョブは以前の値で実行されました: {jobs}]")

	Doubted = advise("doubted", "work unit", "work {work} may have been continued in a lost part of the history",
		"check the result; if all of it has run, use futago job accept {work} {unit}, and otherwise accept the jobs that have, and use futago job retry {work} --unknown",
		"作業 {work} は履歴が失われた期間に続行された可能性があります",
		"結果を確認し、すべて実行済みなら futago job accept {work} {unit}、そうでなければ実行済みのジョブを完了扱いにしてから futago job retry {work} --unknown を実行してください")
	NewInDoubt = advise("new-in-doubt", "added work jobs", "{added} is new to work {work}, and may have run in a lost part of the history",
		"if it has, name it too, as in futago job accept {work} {jobs}; otherwise use futago job retry {work} --unknown",
		"{added} は作業 {work} の記録にないジョブで、履歴が失われた期間に実行された可能性があります",
		"実行済みなら futago job accept {work} {jobs} のように併せて指定し、そうでなければ futago job retry {work} --unknown を実行してください")
	StillRuns = advise("still-runs", "session", "a job of session {session} has been running since before the history was lost",
		"wait for its result, or terminate it with futago session stop {session}",
		"セッション {session} のジョブは履歴が失われる前から実行中です",
		"結果を待つか、futago session stop {session} で停止してください")
)
