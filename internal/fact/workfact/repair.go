package workfact

// The advice of an alert.
var (
	Check         = declare("check", "work jobs", "check there; if it has done its work, use futago job accept {work} {jobs}, and otherwise futago job retry {work} --unknown", "確認してから、処理が完了していれば futago job accept {work} {jobs}、そうでなければ futago job retry {work} --unknown を実行してください")
	Warned        = declare("warned", "work jobs first", "to accept the warning and continue, use futago job accept {work} {jobs}; to run it again, undo what must not happen twice, and use futago job retry {work} --from {first}", "警告を容認して続行するには futago job accept {work} {jobs}、再実行するには重複してはならない処理を元に戻してから futago job retry {work} --from {first} を実行してください")
	AcceptOrWaive = declare("accept-or-waive", "work jobs", "to go on as if it had succeeded, use futago job accept {work} {jobs}; to give the rest up too, use futago job waive {work}", "成功したものとして続行するには futago job accept {work} {jobs}、残りも放棄するには futago job waive {work} を実行してください")
	RanAfter      = declare("ran-after", "jobs", "ran after the failure: {jobs}", "失敗後に実行済み: {jobs}")
)

// What a repair says that it does.
var (
	Retries    = declare("retries", "work day runs kept", "retries work {work} of {day}[: runs {runs}][; keeps {kept}]", "{day} の作業 {work} を再試行します[。実行: {runs}][。保持: {kept}]")
	Accepts    = declare("accepts", "jobs work day runs kept", "accepts {jobs} in work {work} of {day}[: runs {runs}][; keeps {kept}]", "{day} の作業 {work} で {jobs} を完了扱いにします[。実行: {runs}][。保持: {kept}]")
	WasWaived  = declare("was-waived", "user comment", "this work was waived[ by {user}][ ({comment})], and runs all the same", "この作業は[ {user} により]放棄されています[（{comment}）]が、実行します")
	StaysOwed  = declare("stays-owed", "jobs", "still owed, and not run now: {jobs}", "未完了のまま、今回は実行しません: {jobs}")
	Redoes     = declare("redoes", "cleanup job", "{cleanup} has undone {job}, so both run again", "{cleanup} が {job} を元に戻したため、両方を再実行します")
	NewUnit    = declare("new-unit", "unit", "unit {unit} has changed since, and is used as it is now", "ユニット {unit} は変更されています。現在の定義を使用します")
	FormerUnit = declare("former-unit", "unit", "unit {unit} has changed since, and this session uses it as it was", "ユニット {unit} は変更されていますが、このセッションは以前の定義を使用します")
)

// Why the retry of several pieces has ended early.
var (
	SeriesStopped = declare("series-stopped", "work more cause", "the retries stopped at work {work}, with {more} more left[: {cause}]", "再試行は作業 {work} で停止しました（残り {more} 件）[: {cause}]")
	SeriesInDoubt = declare("series-in-doubt", "", "they may have gone on in a history that is lost", "失われた履歴の中で続行されていた可能性があります")
	RetryFailed   = declare("retry-failed", "session", "session {session} did not succeed", "セッション {session} は成功しませんでした")
)

// The refusals of a repair.
var (
	NoneOpen = advise("none-open", "unit session", "unit {unit} has no unfinished work[; its session {session} is still open]", "see futago job owed",
		"ユニット {unit} に未完了の作業はありません[。セッション {session} はまだ終了していません]", "futago job owed を参照してください")
	Choose = advise("choose", "unit count list", "unit {unit} has {count} unfinished pieces of work: {list}", "name one, or add --all to take them in order",
		"ユニット {unit} には未完了の作業が {count} 件あります: {list}", "いずれかを指定するか、--all を付けて順に処理してください")
	SeriesActive = advise("series-active", "unit user", "the work of {unit} is already being retried for {user}", "wait for that, or stop its current session",
		"{unit} の作業は {user} の指示ですでに再試行中です", "終了を待つか、実行中のセッションを停止してください")
	WhichJob = advise("which-job", "work jobs", "work {work} does not have exactly one failed job[: {jobs}]", "name the jobs that count as done",
		"作業 {work} の失敗したジョブが 1 つに定まりません[: {jobs}]", "完了扱いにするジョブを指定してください")
	NoSuchJob = advise("no-such-job", "work job", "work {work} has no job {job}", "see futago job owed",
		"作業 {work} にジョブ {job} はありません", "futago job owed を参照してください")
	NotLeft = advise("not-left", "work job", "{job} is not owed in work {work}", "see futago job owed",
		"作業 {work} の {job} は未完了ではありません", "futago job owed を参照してください")
	OnlyWarned = advise("only-warned", "work jobs first", "work {work} has no failed job, but {jobs} ended with a warning",
		"to continue, use futago job accept {work} {jobs}; to run it again, undo what must not happen twice, and use futago job retry {work} --from {first}",
		"作業 {work} に失敗したジョブはありませんが、{jobs} が警告で終了しました",
		"続行するには futago job accept {work} {jobs}、再実行するには重複してはならない処理を元に戻してから futago job retry {work} --from {first} を実行してください")
	NeedsWaived = advise("needs-waived", "work jobs", "in work {work}, the nested work of {jobs} was waived, so the jobs that need it do not run",
		"to go on as if it had succeeded, use futago job accept {work} {jobs}; to give the rest up too, use futago job waive {work}",
		"作業 {work} では {jobs} の入れ子の作業が放棄されたため、それを必要とするジョブは実行されません",
		"成功したものとして続行するには futago job accept {work} {jobs}、残りも放棄するには futago job waive {work} を実行してください")
	OpenWithFormerUnit = advise("open-with-former-unit", "session unit", "session {session} is still open, and uses unit {unit} as it was before its last change",
		"add --as-was to retry with that definition; for the current one, first wait for its end or use futago session stop {session}",
		"セッション {session} はまだ終了しておらず、変更前のユニット {unit} を使用しています", "その定義で再試行するには --as-was を付けてください。現在の定義を使うには、終了を待つか futago session stop {session} で停止してから、再試行してください")
	NeedsValue = advise("needs-value", "job variable source work", "job {job} needs variable {variable}, which job {source} has not found",
		"repeat this command with --set {variable}=VALUE; or undo what must not happen twice and run {source} again with futago job retry {work} --from {source}",
		"ジョブ {job} には変数 {variable} が必要ですが、ジョブ {source} はその値を取得していません",
		"--set {variable}=VALUE を付けてこのコマンドをもう一度実行するか、重複してはならない処理を元に戻してから futago job retry {work} --from {source} で {source} を再実行してください")
	NeedsValueLater = advise("needs-value-later", "job variable source session", "job {job} needs variable {variable}, which job {source} has not found",
		"let the session end, or run futago session stop {session}; then repeat this command with --set {variable}=VALUE",
		"ジョブ {job} には変数 {variable} が必要ですが、ジョブ {source} はその値を取得していません",
		"セッションの終了を待つか futago session stop {session} で停止してから、--set {variable}=VALUE を付けてこのコマンドをもう一度実行してください")
	WhichApproval = advise("which-approval", "session jobs", "several jobs of session {session} wait for approval: {jobs}", "name one",
		"セッション {session} では複数のジョブが承認を待っています: {jobs}", "いずれかを指定してください")
)

// What an operation gives up, or may do twice.
var (
	Piece       = declare("piece", "work unit day inputs", "{work} ({unit}, {day}[, {inputs}])", "{work} ({unit}、{day}[、{inputs}])")
	GivesUp     = declare("gives-up", "count pieces more", "this gives up unfinished work ({count}): {pieces}[, and {more} more]", "未完了の作業 ({count} 件) を放棄します: {pieces}[、ほか {more} 件]")
	GivesUpJobs = declare("gives-up-jobs", "jobs count pieces more", "this gives up {jobs} in unfinished work ({count}): {pieces}[, and {more} more]", "未完了の作業 ({count} 件) の {jobs} を放棄します: {pieces}[、ほか {more} 件]")
	RunsNewJobs = declare("runs-new-jobs", "jobs", "a retry of that work runs the unit's new jobs: {jobs}", "その作業を再試行すると、ユニットの新しいジョブが実行されます: {jobs}")
	WaivedPart  = declare("waived-part", "parent", "it is part of work {parent}, whose jobs that need it do not run; see futago job owed", "これは作業 {parent} の一部であり、これを必要とするジョブは実行されません。futago job owed を参照してください")
	ForgetsDays = declare("forgets-days", "unit", "a unit with another name does not know the days that {unit} has done, so --missing would repeat them", "別の名前のユニットは {unit} が完了した日を引き継がないため、--missing はそれらを再実行します")
	FilesStay   = declare("files-stay", "count trigger unit pieces", "files that wait for trigger {trigger} ({count}) stay owed as long as unit {unit} exists: {pieces}", "トリガー {trigger} で待機中のファイル ({count} 件) は、ユニット {unit} が存在する限り未完了のまま残ります: {pieces}")
	NeedsFrom   = advise("needs-from", "jobs failed earlier work", "{jobs} ran after the failure of {failed}, and may have undone what that needs",
		"use futago job retry {work} --from {earlier} to repeat {earlier} first, or --from {failed} if that is not needed",
		"{failed} の失敗後に {jobs} が実行されたため、必要な準備が元に戻っている可能性があります",
		"{earlier} からやり直すには futago job retry {work} --from {earlier} を、その必要がなければ --from {failed} を使ってください")
	DayIsDone = advise("day-is-done", "day", "business day {day} has jobs that are done", "add --again to repeat them, or --missing to leave them out",
		"業務日 {day} には完了済みのジョブがあります", "繰り返すには --again を、除外するには --missing を付けてください")
	AlsoPlanned = declare("also-planned", "trigger day due", "trigger {trigger} will run business day {day} again at {due}; for another day, use --day", "トリガー {trigger} は {due} に業務日 {day} をもう一度実行します。別の日を実行するには --day を使ってください")
	RepeatsDay  = declare("repeats-day", "day", "this repeats jobs that are done for business day {day}", "業務日 {day} の完了済みのジョブを再実行します")
	EarlierOwed = declare("earlier-owed", "day work", "business day {day} is still owed; to finish it, use futago job retry {work}", "業務日 {day} が未完了です。完了させるには futago job retry {work} を実行してください")
)
