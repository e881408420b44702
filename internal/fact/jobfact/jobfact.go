// Package jobfact declares what the alerts about jobs and their triggers say.
// Those about a whole piece of work are in package owed.
package jobfact

import "github.com/futago/futago/internal/fact"

func declare(code, params, english, japanese string) *fact.Kind {
	return fact.Declare(fact.Kind{Code: "job-" + code, Params: params, English: english, Japanese: japanese})
}

// The titles, which other kinds take as their parameter "job".
var (
	Unit      = declare("unit", "unit", "unit {unit}", "ユニット {unit}")
	OfUnit    = declare("of-unit", "job unit", "job {job} of {unit}", "{unit} のジョブ {job}")
	Session   = declare("session", "session unit", "session {session} of {unit}", "{unit} のセッション {session}")
	OfSession = declare("of-session", "job session", "job {job} of session {session}", "セッション {session} のジョブ {job}")
)

// The parts of many messages.
var (
	Because    = declare("because", "what cause", "{what}[: {cause}]", "{what}[: {cause}]")
	More       = declare("more", "count", "and {count} more", "ほか {count} 件")
	See        = declare("see", "session", "see futago session show {session}", "futago session show {session} で確認してください")
	By         = declare("by", "user comment", "by {user}[: {comment}]", "{user} の操作[: {comment}]")
	ByDeadline = declare("by-deadline", "", "by its deadline", "期限切れによる操作")
)

// How a job has failed.
var (
	Failed  = declare("failed", "job", "{job} failed", "{job} が失敗しました")
	Stopped = declare("stopped", "job", "{job} was stopped", "{job} は停止されました")
	InDoubt = declare("stop-in-doubt", "job", "{job} was asked to stop, and its outcome is unknown", "{job} に停止を要求しましたが、結果は不明です")
	Warned  = declare("warned", "job", "{job} ended with a warning", "{job} が警告で終了しました")

	WithValue = declare("with-value", "end value cause nodes", "{end} (end value {value})[: {cause}][; it ran on {nodes}]", "{end}（終了値 {value}）[: {cause}][。実行ノード: {nodes}]")
	InRuns    = declare("in-runs", "end runs", "{end} {runs}", "{end}（{runs}）")

	RunNested = declare("run-nested", "node session unit", "[on {node} ]in session {session} of {unit}", "[{node} で ]{unit} のセッション {session}")
	RunEnded  = declare("run-ended", "node cause", "[on {node} ]({cause})", "[{node}: ]{cause}")
	RunExited = declare("run-exited", "node code", "[on {node} ]with exit code {code}", "[{node} で]終了コード {code}")
	RunValue  = declare("run-value", "node value cause", "[on {node} ]with end value {value}[: {cause}]", "[{node} で]終了値 {value}[: {cause}]")
)

// The starts and normal ends of jobs.
var (
	Started       = declare("started", "job", "{job} started", "{job} が開始されました")
	Succeeded     = declare("succeeded", "job", "{job} succeeded", "{job} が成功しました")
	Ended         = declare("ended", "job cause", "{job} ended normally[, although {cause}]", "{job} が正常終了しました[。ただし {cause}]")
	EndedAfter    = declare("ended-after", "job took", "{job} ended normally after {took}", "{job} が正常終了しました（所要時間 {took}）")
	EndedResumed  = declare("ended-resumed", "job took", "{job} ended normally {took} after its first start", "{job} が最初の開始から {took} 後に正常終了しました")
	EndedAsSet    = declare("ended-as-set", "job cause", "{job} ended normally as set {cause}", "{job} は正常終了に設定されました（{cause}）")
	EndedUnproven = declare("ended-unproven", "job", "{job} ended normally without a job that succeeded", "{job} は正常終了しましたが、成功したジョブはありません")
	NotNotified   = declare("not-notified", "", "the job was removed or no longer notifies failures", "ジョブが削除されたか、失敗を通知しなくなりました")
)

// The jobs that wait for a person.
var (
	AwaitsApproval = declare("awaits-approval", "job", "{job} waits for approval", "{job} は承認を待っています")
	AwaitsDecision = declare("awaits-decision", "job node", "{job} may or may not have run on {node}, and waits for a decision", "{job} が {node} で実行されたかは不明です。判断を待っています")
	WaitsNoLonger  = declare("waits-no-longer", "", "the job no longer waits", "ジョブの待機は終了しました")
)

// The deadlines and delays.
var (
	LateStart     = declare("late-start", "job deadline verb", "{job} did not start by {deadline}[; now: {verb}]", "{job} が {deadline} までに開始されませんでした[。対処: {verb}]")
	LateEnd       = declare("late-end", "job deadline verb", "{job} did not end by {deadline}[; now: {verb}]", "{job} が {deadline} までに終了しませんでした[。対処: {verb}]")
	SucceededLate = declare("succeeded-late", "job", "{job} succeeded after it missed a deadline", "{job} は期限を過ぎてから成功しました")
	WillBeLate    = declare("will-be-late", "job left late", "{job} must end within {left}, but by its past runs it will be at least {late} late", "{job} は {left} 以内に終了する必要がありますが、過去の実績では {late} 以上遅れる見込みです")
	InTime        = declare("in-time", "job", "{job} ended in time", "{job} は期限内に終了しました")
	NotInTime     = declare("not-in-time", "job", "{job} did not succeed by its deadline", "{job} は期限までに成功しませんでした")
	Stalled       = declare("stalled", "unit day", "unit {unit} has not begun its run of {day} after an hour", "ユニット {unit} の {day} の実行が 1 時間経っても始まっていません")
	Overrun       = declare("overrun", "unit day", "the session of unit {unit} for {day} is still open, although the next one was due", "ユニット {unit} の {day} のセッションは、次の実行予定を過ぎても終了していません")
	EarlyClock    = declare("early-clock", "time job start next", "the time {time} of {job} lies before the start at {start}, so it has always passed; for the next day, write {next}", "{job} の時刻 {time} は開始時刻 {start} より前のため、常に過ぎています。翌日を指すには {next} と記述してください")
	NotStalled    = declare("not-stalled", "unit", "no session of {unit} is overdue any more", "{unit} に遅れているセッションはなくなりました")
)

// The triggers that start nothing.
var (
	NotStarted     = declare("not-started", "unit cause", "unit {unit} did not start: {cause}", "ユニット {unit} は開始されませんでした: {cause}")
	TriggerGone    = declare("trigger-gone", "trigger", "trigger {trigger} was removed or disabled", "トリガー {trigger} は削除されたか、無効になりました")
	TriggerStarted = declare("trigger-started", "trigger session unit", "trigger {trigger} started session {session} of {unit}", "トリガー {trigger} が {unit} のセッション {session} を開始しました")
	Unwatched      = declare("unwatched", "on time", "no agent has watched its files on {on} for {time}", "{on} のファイルを監視するエージェントが {time} の間ありません")
	CalendarEnded  = declare("calendar-ended", "calendar until", "calendar {calendar} has ended: it covers nothing after {until}", "カレンダー {calendar} は終了しています。{until} より後の日がありません")
)

// The work that cannot go on.
var (
	Answer      = declare("answer", "session id", "answer with futago session approve {session} {id}, or futago session deny {session} {id}", "futago session approve {session} {id} または futago session deny {session} {id} で回答してください")
	Denied      = declare("denied", "job cause", "{job} was denied {cause}", "{job} は却下されました（{cause}）")
	Decide      = declare("decide", "session id", "check there; then rerun it with futago job retry {session} --unknown, or accept it with futago job accept {session} {id}", "確認してから、futago job retry {session} --unknown で再実行するか、futago job accept {session} {id} で完了にしてください")
	HostLost    = declare("host-lost", "job nodes run", "{job} was running on {nodes}, whose agent is no longer connected; if the host is lost, use futago runs stop --force {run}", "{job} を実行中の {nodes} のエージェントが接続していません。ホストが失われた場合は futago runs stop --force {run} を実行してください")
	HostAwaited = declare("host-awaited", "job nodes session id", "{job} cannot start on {nodes}, whose agent is not connected; to give up, use futago session stop {session} {id}", "{nodes} のエージェントが接続していないため {job} を開始できません。中止するには futago session stop {session} {id} を実行してください")
	AwaitsUnit  = fact.Declare(fact.Kind{
		Code: "job-awaits-unit", Params: "job day unit",
		English:  "{job} for business day {day} still waits for unit {unit}",
		Japanese: "業務日 {day} の {job} がユニット {unit} を待ち続けています",
		See:      "futago sessions {unit}",
	})
	Restored = declare("restored", "job session", "{job} is held, because it may have gone on in a lost part of the history; check that, then use futago session release {session}", "{job} は履歴が失われた期間に進んだ可能性があるため保留されています。確認してから futago session release {session} を実行してください")
	Sessions = declare("sessions", "count", "{count} sessions have this problem", "{count} 件のセッションに同じ問題があります")
	LateOver = declare("late-over", "job", "{job} is no longer overdue", "{job} の期限超過は終了しました")
)

// The jobs that run elsewhere, and call a monitor.
var (
	CallOK       = declare("call-ok", "at", "the job reported success at {at}", "ジョブは {at} に成功を報告しました")
	CallFailed   = declare("call-failed", "at code", "the job reported a failure at {at}[ with exit code {code}]", "ジョブは {at} に失敗を報告しました[（終了コード {code}）]")
	CallMissing  = declare("call-missing", "due grace", "the job was due at {due}, and has not called within {grace}", "{due} に予定されたジョブから {grace} 以内に報告がありません")
	CallUnended  = declare("call-unended", "at grace", "the job started at {at}, and has not ended within {grace}", "{at} に開始したジョブが {grace} 以内に終了していません")
	CallAwaited  = declare("call-awaited", "due", "waiting for the call that is due at {due}", "{due} に予定された報告を待っています")
	CallUnissued = declare("call-unissued", "monitor", "it has no URL yet; create one with futago monitor url {monitor}", "URL がまだありません。futago monitor url {monitor} で作成してください")
)
