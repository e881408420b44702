package workfact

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
	DoubtedAfter = advise("doubted-after", "work jobs", "a lost part of the history may have continued work {work} after the failure of {jobs}",
		"check the unknown jobs, and accept those that have run; then use futago job retry {work} --unknown, or futago job waive {work}",
		"作業 {work} は {jobs} の失敗後、履歴が失われた期間に続行された可能性があります",
		"結果が不明なジョブを確認し、実行済みのものを完了扱いにしてから futago job retry {work} --unknown または futago job waive {work} を実行してください")
	Remembered = declare("remembered", "job unit nodes value", "job {job} of {unit} ended with {value} on {nodes}, in a lost part of the history",
		"{unit} のジョブ {job} は、履歴が失われた期間に {nodes} で終了値 {value} で終了しました")
	NewInDoubt = advise("new-in-doubt", "added work jobs", "{added} is new to work {work}, and may have run in a lost part of the history",
		"if it has, name it too, as in futago job accept {work} {jobs}; otherwise use futago job retry {work} --unknown",
		"{added} は作業 {work} の記録にないジョブで、履歴が失われた期間に実行された可能性があります",
		"実行済みなら futago job accept {work} {jobs} のように併せて指定し、そうでなければ futago job retry {work} --unknown を実行してください")
	KnownToAgents = advise("known-to-agents", "work", "jobs of work {work} have run in a lost part of the history, which its sessions do not show",
		"futago job retry {work} runs only what is owed; to repeat a job, undo what must not happen twice, and add --from JOB",
		"作業 {work} のジョブは履歴が失われた期間に実行されており、セッションには表示されません",
		"futago job retry {work} は未完了分だけを実行します。ジョブを再実行するには、重複してはならない処理を元に戻してから --from JOB を付けてください")
	StillRuns = advise("still-runs", "session", "a job of session {session} has been running since before the history was lost",
		"wait for its result, or terminate it with futago session stop {session}",
		"セッション {session} のジョブは履歴が失われる前から実行中です",
		"結果を待つか、futago session stop {session} で停止してください")
)
