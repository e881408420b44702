// Package workfact declares the facts about pieces of work: what is left of them, and why an
// operation on one is refused.
package workfact

import "github.com/futago/futago/internal/fact"

func declare(code, params, english, japanese string) *fact.Kind {
	return fact.Declare(fact.Kind{Code: "work-" + code, Params: params, English: english, Japanese: japanese})
}

func advise(code, params, english, advice, japanese, japaneseAdvice string) *fact.Kind {
	return fact.Declare(fact.Kind{Code: "work-" + code, Params: params, English: english, Advice: advice, Japanese: japanese, JapaneseAdvice: japaneseAdvice})
}

// The parts of an alert's message.
var (
	Subject    = declare("subject", "day inputs", "business day {day}[, {inputs}]", "業務日 {day}[、{inputs}]")
	Failed     = declare("failed", "unit", "the work of {unit} is unfinished", "{unit} の作業が完了していません")
	Owed       = declare("owed", "jobs", "still owed: {jobs}", "未完了: {jobs}")
	NotRun     = declare("not-run", "jobs", "did not run: {jobs}", "未実行: {jobs}")
	Unknown    = declare("unknown", "jobs", "may or may not have run: {jobs}", "実行されたか不明: {jobs}")
	Warnings   = declare("warnings", "jobs", "ended with a warning: {jobs}", "警告で終了: {jobs}")
	Continue   = declare("continue", "work", "retry it with futago job retry {work}", "futago job retry {work} で再試行できます")
	Decide     = declare("decide", "work", "check the result, then use futago job waive {work}, or undo what must not happen twice and repeat it with futago job retry {work} --again", "結果を確認し、futago job waive {work} で免除するか、重複してはならない処理を元に戻してから futago job retry {work} --again で再実行してください")
	Complete   = declare("complete", "unit", "every job of {unit} has succeeded", "{unit} のすべてのジョブが成功しました")
	Missed     = declare("missed", "unit due cause", "unit {unit} did not start for {due}[: {cause}]", "ユニット {unit} は {due} に開始されませんでした[: {cause}]")
	TooLate    = declare("too-late", "", "it could not be started in time", "時間内に開始できませんでした")
	Restored   = declare("restored", "unit due", "unit {unit} may or may not have run for {due}, in a lost part of the history", "ユニット {unit} が {due} に実行されたかは不明です (履歴が失われた期間)")
	Unproven   = declare("unproven", "unit", "not all the failed work of {unit} has succeeded", "{unit} の失敗した作業には成功していないものがあります")
	NotDecided = declare("not-decided", "", "the job was stopped before anyone decided", "判断される前にジョブが停止されました")
	// Unrecorded is the report of a trigger that has missed starts which nobody can make up.
	Unrecorded = declare("starts-unrecorded", "trigger cause", "trigger {trigger} has missed starts that get no record, and cannot be continued[: {cause}]", "トリガー {trigger} には記録されず続行できない未実行分があります[: {cause}]")
	NotMadeUp  = declare("starts-not-made-up", "trigger", "not every missed start of trigger {trigger} was made up", "トリガー {trigger} の未実行分には補完されていないものがあります")
)

// The reasons why a job or a piece of work was waived.
var (
	Waived       = declare("waived", "by comment", "it was waived[ by {by}][: {comment}]", "[{by} により]免除されました[: {comment}]")
	ResultSet    = declare("result-set", "jobs by", "set to normal[ {by}]: {jobs}", "正常に設定[ ({by})]: {jobs}")
	Skipped      = declare("skipped", "jobs by", "skipped[ {by}]: {jobs}", "スキップ[ ({by})]: {jobs}")
	Assumed      = declare("assumed", "jobs", "ended by if_unknown: {jobs}", "if_unknown により終了: {jobs}")
	NotNeeded    = declare("not-needed", "jobs", "no longer needed, but not succeeded since it failed: {jobs}", "不要になりましたが、失敗後に成功していません: {jobs}")
	JobRemoved   = declare("job-removed", "unit jobs", "unit {unit} no longer has {jobs}", "ユニット {unit} から {jobs} が削除されました")
	NodeRemoved  = declare("node-removed", "unit job nodes", "unit {unit} no longer runs {job} on {nodes}", "ユニット {unit} は {job} を {nodes} で実行しなくなりました")
	UnitRemoved  = declare("unit-removed", "unit", "unit {unit} was removed", "ユニット {unit} は削除されました")
	NestedWaived = declare("nested-waived", "jobs", "the nested work was waived: {jobs}", "入れ子の作業が免除されました: {jobs}")
	TooMany      = declare("limit", "unit limit", "it was dropped, because unit {unit} has more than {limit} unfinished pieces of work", "ユニット {unit} の未完了の作業が {limit} 件を超えたため破棄されました")
)

// What a start or a continuation says first.
var (
	Continues  = declare("continues", "work runs kept", "continues work {work}[: runs {runs}][; keeps {kept}]", "作業 {work} を続行します[。実行: {runs}][。保持: {kept}]")
	LeftOut    = declare("left-out", "", "left out: nothing is owed for this day", "この日に未完了の作業はないため除外します")
	LeftWaived = declare("left-out-waived", "work", "left out: work {work} of this day was waived", "この日の作業 {work} は免除済みのため除外します")
	OtherRun   = declare("other-run", "work run", "this is new work, although the day already has work {work} ({run})", "この日には作業 {work} ({run}) が既にありますが、新しい作業として実行します")
	Held       = declare("held", "jobs", "held, as the plan held or skipped them for this run: {jobs}", "この実行の計画で保留またはスキップされたため保留します: {jobs}")
	Planned    = declare("planned-skip", "jobs", "skipped, as planned for this run: {jobs}", "この実行の計画どおりスキップします: {jobs}")
	Nested     = declare("nested", "parent", "it is part of work {parent}; if that has jobs left, use futago job retry {parent} afterwards", "これは作業 {parent} の一部です。残りのジョブがあれば、後で futago job retry {parent} を実行してください")
)

// The refusals.
var (
	NotFound = advise("not-found", "work", "there is no work or session {work}", "see futago job owed",
		"作業またはセッション {work} はありません", "futago job owed を参照してください")
	StillOpen = advise("still-open", "session", "session {session} is still open for the same work", "wait for that session, or stop it with futago session stop {session}",
		"同じ作業のセッション {session} がまだ終了していません", "そのセッションの終了を待つか、futago session stop {session} で停止してください")
	Undecided = advise("undecided", "jobs unit work", "{jobs} of {unit} may or may not have run", "check there; if it has done its work, use futago job accept {work}, and otherwise futago job retry {work} --unknown",
		"{unit} の {jobs} が実行されたかは不明です", "確認してから、処理が完了していれば futago job accept {work}、そうでなければ futago job retry {work} --unknown を実行してください")
	Ambiguous = advise("ambiguous", "day work run due", "{day} already has work {work} ({run}), but its run is now {due}",
		"select the earlier run with its --time and --set, or use futago job retry {work}; for new work beside it, give the new values explicitly",
		"{day} には作業 {work} ({run}) が既にありますが、現在の実行は {due} です",
		"以前の実行を --time と --set で選択するか、futago job retry {work} を使ってください。別の新しい作業にするには、新しい値を明示してください")
	NothingLeft = advise("nothing-left", "work session", "work {work} has nothing left to run[: its last job ended in session {session}]", "to repeat all of it, undo what must not happen twice, and use futago job retry {work} --again",
		"作業 {work} に実行するジョブは残っていません[。最後のジョブはセッション {session} で終了しました]", "すべて再実行するには重複してはならない処理を元に戻してから futago job retry {work} --again を使ってください")
	Finished = advise("finished", "work", "work {work} is not unfinished", "see futago job owed",
		"作業 {work} は未完了ではありません", "futago job owed を参照してください")
	Overtaken = advise("overtaken", "job by session work", "{job} has succeeded in session {by}, and session {session} would run it again",
		"once that session has ended, futago job retry {work} runs only what is owed; within it, skip or end the job",
		"{job} はセッション {by} で成功済みですが、セッション {session} は再実行してしまいます",
		"そのセッションの終了後、futago job retry {work} は未完了分だけを実行します。セッション内ではジョブをスキップまたは終了してください")
)

// What several pieces of work with one alert have in common, and how to go on safely.
var (
	Several     = declare("several", "count day", "{count} pieces of work since business day {day} have this problem", "業務日 {day} 以降の {count} 件の作業に同じ問題があります")
	ContinueAll = declare("continue-all", "unit", "retry them with futago job retry {unit} --all", "futago job retry {unit} --all でまとめて再試行できます")
	DecideAll   = declare("decide-all", "unit", "list them with futago job owed {unit}, and retry, accept or waive each", "futago job owed {unit} で一覧を確認し、それぞれ再試行、完了扱い、または免除してください")
	Verify      = declare("verify", "work", "check the result; if all of it has run, use futago job waive {work}, and otherwise undo what must not happen twice and use futago job retry {work} --unknown", "結果を確認し、すべて実行済みなら futago job waive {work}、そうでなければ重複してはならない処理を元に戻してから futago job retry {work} --unknown を実行してください")
	OnNodes     = declare("on-nodes", "nodes", "owed on {nodes}", "未完了のノード: {nodes}")
	Superseded  = declare("superseded", "unit session", "superseded by session {session} of {unit}, which succeeded; the earlier work was not repeated", "{unit} のセッション {session} の成功により置き換えられました。以前の作業は再実行されていません")
	LostFiles   = declare("lost-files", "trigger work", "files that reached trigger {trigger} in a lost part of the history may or may not have been processed; check them, start what is missing with futago job run, and then use futago job waive {work}", "履歴が失われた期間にトリガー {trigger} に届いたファイルが処理されたかは不明です。確認して不足分を futago job run で実行し、futago job waive {work} を実行してください")
	NotKnown    = declare("not-known", "", "it is no longer known whether this day's run took place", "この日の実行が行われたかどうかは記録に残っていません")
	LeftUnknown = declare("left-out-unknown", "", "left out: it is no longer known whether this day's run took place; to run it anyway, omit --missing", "この日の実行が行われたかは記録に残っていないため除外します。実行するには --missing を外してください")
	ReportGap   = declare("report-gap", "from until", "sessions[ from {from}] until {until} are not known", "[{from} から ]{until} までのセッションは記録に残っていません")

	Renamed = advise("renamed", "added gone work", "{added} may be a new name for {gone}, which has already run for work {work}",
		"if so, name it in futago job accept {work} JOB; if it is another job, use futago job retry {work} --unknown",
		"{added} は作業 {work} で実行済みの {gone} の新しい名前である可能性があります",
		"その場合は futago job accept {work} JOB で指定してください。別のジョブであれば futago job retry {work} --unknown を使ってください")
	Outdated = advise("outdated", "work session", "work {work} was superseded by session {session}", "to make up its day anyway, use futago job run with --day and --missing",
		"作業 {work} はセッション {session} により置き換えられました", "その日の分を実行するには futago job run に --day と --missing を指定してください")
	Alone = advise("alone", "trigger session", "trigger {trigger} runs alone, and its session {session} is still open", "wait for that session, or stop it with futago session stop {session}",
		"トリガー {trigger} は多重起動できませんが、セッション {session} がまだ終了していません", "そのセッションの終了を待つか、futago session stop {session} で停止してください")
)
