package workfact

// Why the session of an arrival has not started.
var (
	WaitsForTrigger = declare("waits-for-trigger", "trigger", "it waits until trigger {trigger} may start a session", "トリガー {trigger} がセッションを開始できるまで待機しています")
	WasDisabled     = declare("was-disabled", "trigger", "trigger {trigger} was disabled", "トリガー {trigger} が無効でした")
	WasRemoved      = declare("was-removed", "trigger", "trigger {trigger} was removed while the file waited", "ファイルの待機中にトリガー {trigger} が削除されました")
	CalendarClosed  = declare("calendar-closed", "calendar", "calendar {calendar} did not operate, which does not prevent a retry", "カレンダー {calendar} が非稼働でした（再試行は可能です）")
	Replaced        = declare("replaced", "", "its file has been replaced by a later one", "ファイルが後のファイルに置き換えられました")
	Changed         = declare("changed", "", "its file has changed since it arrived", "ファイルが到着後に変更されました")
	Gone            = declare("file-left", "movers", "its file is gone[, perhaps moved by {movers}]", "ファイルがありません[（{movers} が移動した可能性があります）]")
	ChangeNotRead   = declare("change-not-read", "jobs work", "it keeps {jobs} from before the file changed; if such a job must read the file again, undo what must not happen twice, such as a load, and use futago job retry {work} --as-is --from JOB", "ファイルの変更前に実行した {jobs} を保持します。そのジョブがファイルを読み直す必要があれば、取り込みなど重複してはならない処理を元に戻してから futago job retry {work} --as-is --from JOB で再実行してください")
	AlsoWatched     = declare("also-watched", "trigger path", "trigger {trigger} also watches {path}; while both exist, a new file starts one session for each different unit, job or inputs", "トリガー {trigger} も {path} を監視しています。両方が存在する間、新しいファイルは異なるユニット、ジョブ、入力ごとに 1 つのセッションを開始します")
	Examine         = declare("examine", "work", "see what can still run with futago job retry {work} --dry-run", "実行できる残りのジョブは futago job retry {work} --dry-run で確認してください")
	Deliver         = declare("deliver", "work", "if that file has yet to be loaded and has not arrived again, deliver it under an unused name, which runs every job; otherwise do by hand what is left; then use futago job waive {work}", "そのファイルが未取り込みで再到着もしていなければ、未使用の名前で再度配置してください（すべてのジョブが実行されます）。そうでなければ残りを手作業で行ってください。その後 futago job waive {work} を実行してください")
)

// The refusals to run an arrival.
var (
	FileReplaced = advise("file-replaced", "work", "the file of work {work} has been replaced by a later one", "if that file has yet to be loaded and has not arrived again, deliver it under an unused name, which runs every job; otherwise do by hand what is left; then use futago job waive {work}",
		"作業 {work} のファイルは後のファイルに置き換えられました", "そのファイルが未取り込みで再到着もしていなければ、未使用の名前で再度配置してください（すべてのジョブが実行されます）。そうでなければ残りを手作業で行ってください。その後 futago job waive {work} を実行してください")
	ReplacedAfterUse = advise("replaced-after-use", "work jobs", "the file of work {work} has been replaced by a later one, after {jobs} had it", "do not deliver it again, which would repeat {jobs}; if the jobs that are left do not touch the file, repeat this command with --as-is; otherwise do them by hand, and use futago job waive {work}",
		"作業 {work} のファイルは、{jobs} が処理した後で別のファイルに置き換えられました", "再度配置すると {jobs} が繰り返されるため、配置しないでください。残りのジョブがファイルに触れなければ、--as-is を付けて同じコマンドを実行してください。そうでなければ残りを手作業で行い、futago job waive {work} を実行してください")
	FileChanged = advise("file-changed", "work", "the file of work {work} has changed since it arrived", "if it was completed or corrected, use futago job retry {work} --as-is; if it is another file, replace it with a copy of itself, deliver the earlier file under an unused name if it has yet to be loaded, and use futago job waive {work}",
		"作業 {work} のファイルは到着後に変更されました", "追記や修正であれば futago job retry {work} --as-is を実行してください。別のファイルであれば、そのコピーで置き換え、以前のファイルが未取り込みの場合は未使用の名前で再度配置してから futago job waive {work} を実行してください")
	FileGone = advise("file-gone", "work", "the file of work {work} is gone", "if the jobs that are left do not need it at its path, add --as-is to the retry; otherwise use futago job waive {work}, because a file that comes back is a new arrival, which runs every job",
		"作業 {work} のファイルがありません", "残りのジョブが元のパスのファイルを必要としなければ、再試行に --as-is を付けてください。必要であれば、戻されたファイルは新しい到着としてすべてのジョブを実行するため、futago job waive {work} を実行してください")
	FileAway = advise("file-away", "work", "the directory with the file of work {work} is missing or unmounted", "when it is back, use futago job retry {work}; if the jobs that are left do not need the file, add --as-is",
		"作業 {work} のファイルがあるディレクトリが見つからないか、アンマウントされています", "ディレクトリが戻ってから futago job retry {work} を実行してください。残りのジョブがファイルを必要としなければ、--as-is を付けてください")
	FileOvertaken = advise("file-overtaken", "work", "the file of work {work} is gone, and a later file of that name may have been moved over it", "if the moved file is still the earlier one, add --as-is to the retry; otherwise deliver the earlier one under an unused name if it has yet to be loaded, and use futago job waive {work}",
		"作業 {work} のファイルがなく、同じ名前の後のファイルがその上に移動された可能性があります", "移動先が以前のファイルのままであれば、再試行に --as-is を付けてください。そうでなければ、以前のファイルが未取り込みの場合は未使用の名前で再度配置し、futago job waive {work} を実行してください")
	OlderFileRead = advise("older-file-read", "jobs work from failed next", "the retry would keep {jobs}, which may have read the file before it changed",
		"if what was read is still right, use futago job retry {failed} --as-is --from {next}, and deliver only the new part, if any, under an unused name; to read all of it again, first undo what {jobs} did, or it may be loaded twice, and then use futago job retry {work} --as-is --from {from}",
		"再試行で保持される {jobs} は、変更前のファイルを読んだ可能性があります", "読んだ内容のままでよければ futago job retry {failed} --as-is --from {next} を実行し、追記分があればそれだけを未使用の名前で配置してください。全体を読み直すには、二重に取り込まないよう {jobs} の処理を元に戻してから futago job retry {work} --as-is --from {from} を実行してください")
	FileOpen       = declare("file-open", "work", "the file of work {work} is still open for writing", "作業 {work} のファイルは書き込み用に開かれたままです")
	FileUnchecked  = declare("file-unchecked", "work node", "the file of work {work} cannot be checked, because the agent of {node} does not answer", "{node} のエージェントが応答しないため、作業 {work} のファイルを確認できません")
	FileUnreadable = declare("file-unreadable", "work cause", "the file of work {work} cannot be checked: {cause}", "作業 {work} のファイルを確認できません: {cause}")
)

// The warnings of a file trigger.
var (
	ChangedInPlace   = declare("changed-in-place", "path node trigger", "{path} on {node} has changed in place, which starts no session, so its new content may not have been loaded; if it is another file, replace it with a copy of itself, which loads all of it, deliver the earlier one under an unused name if it has yet to be loaded, and waive what that still owes; if it was completed or corrected and its work is owed, use futago job retry --as-is; if it grew after it was loaded, deliver only the new part under an unused name; if nothing is left to load, resolve this alert; to start a session after each change, give trigger {trigger} changed: true", "{node} の {path} がその場で変更されましたが、セッションは開始されないため、新しい内容は取り込まれていない可能性があります。別のファイルであれば、そのコピーで置き換えると全体が取り込まれます。以前のファイルが未取り込みであれば未使用の名前で再度配置し、その未完了の作業は免除してください。追記や修正で、その作業が未完了であれば futago job retry --as-is を実行してください。取り込み後に追記されたのであれば、追記分だけを未使用の名前で配置してください。取り込むものがなければ、このアラートを解決してください。変更のたびにセッションを開始するには、トリガー {trigger} に changed: true を設定してください")
	OldAgent         = declare("old-agent", "nodes", "the agent of {nodes} predates 0.6.0, so a job may start with a file that has just been replaced or is still being written; upgrade that agent", "{nodes} のエージェントは 0.6.0 より古いため、置き換えられた直後や書き込み中のファイルでジョブが開始されることがあります。エージェントを更新してください")
	ChangeTaken      = declare("change-taken", "trigger", "the changed files of trigger {trigger} have been retried as they are", "トリガー {trigger} の変更されたファイルは、そのままの内容で再試行されました")
	ReplacedInUse    = declare("replaced-in-use", "path node session", "{path} on {node} was replaced while session {session} was open; check which file that session has read", "セッション {session} の実行中に {node} の {path} が置き換えられました。どちらのファイルが読まれたかを確認してください")
	LeftBehind       = declare("left-behind", "trigger node files minutes", "trigger {trigger} was removed before it took these files on {node}: {files}; a trigger that is added on the same path within {minutes} minutes takes them, and ends this alert", "{node} で次のファイルを処理する前にトリガー {trigger} が削除されました: {files}。{minutes} 分以内に同じパスに追加されたトリガーがこれらを引き継ぎ、このアラートは終了します")
	TakenOver        = declare("files-taken-over", "trigger former", "trigger {trigger} has taken over the files of {former}", "トリガー {trigger} が {former} のファイルを引き継ぎました")
	FilesUnread      = declare("files-unread", "cause", "the files that arrived while it was disabled cannot be listed ({cause}); see futago job owed", "無効の間に到着したファイルを一覧できません（{cause}）。futago job owed を参照してください")
	StillWritten     = declare("still-written", "path node time", "{path} on {node} has been open for writing for over {time}, so its session has not started", "{node} の {path} が {time} 以上書き込み用に開かれたままのため、セッションが開始されていません")
	WriterGone       = declare("writer-gone", "node", "no file on {node} waits for its writer any more", "{node} に書き込みの終了を待っているファイルはなくなりました")
	ArrivedMeanwhile = declare("arrived-meanwhile", "unit files", "these files arrived while it was disabled, and are owed until futago job retry {unit} --all runs them: {files}", "無効の間に次のファイルが到着しました。futago job retry {unit} --all で実行するまで未完了のままです: {files}")
	FilesStalled     = declare("files-stalled", "trigger time", "a file has waited for over {time} for trigger {trigger} to start its session", "トリガー {trigger} のセッション開始をファイルが {time} 以上待っています")
)
