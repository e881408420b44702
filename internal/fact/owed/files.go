package owed

// Why the session of an arrival has not started.
var (
	WaitsForTrigger = declare("waits-for-trigger", "trigger", "it waits until trigger {trigger} may start a session", "トリガー {trigger} がセッションを開始できるまで待機しています")
	WasDisabled     = declare("was-disabled", "trigger", "trigger {trigger} was disabled", "トリガー {trigger} が無効でした")
	WasRemoved      = declare("was-removed", "trigger", "trigger {trigger} was removed while the file waited", "ファイルの待機中にトリガー {trigger} が削除されました")
	Replaced        = declare("replaced", "", "its file has been replaced by a later one", "ファイルが後のファイルに置き換えられました")
	Changed         = declare("changed", "", "its file has changed since it arrived", "ファイルが到着後に変更されました")
	Deliver         = declare("deliver", "work", "deliver the earlier file again if it is needed, and use futago job waive {work}", "以前のファイルが必要なら再度配置し、futago job waive {work} を実行してください")
)

// The refusals to run an arrival.
var (
	FileReplaced = advise("file-replaced", "work", "the file of work {work} has been replaced by a later one", "deliver the earlier file again if it is needed, and use futago job waive {work}",
		"作業 {work} のファイルは後のファイルに置き換えられました", "以前のファイルが必要なら再度配置し、futago job waive {work} を実行してください")
	FileChanged = advise("file-changed", "work", "the file of work {work} has changed since it arrived", "if it was completed or corrected, repeat this command with --as-is; if it is another file, replace it with a copy of itself, and use futago job waive {work}",
		"作業 {work} のファイルは到着後に変更されました", "追記や修正であれば --as-is を付けてもう一度実行してください。別のファイルであれば、そのコピーで置き換えてから futago job waive {work} を実行してください")
	FileUnsettled = advise("file-unsettled", "work", "a file is being written at the path of work {work}", "wait until it has arrived",
		"作業 {work} のパスにファイルが書き込まれています", "到着するまで待ってください")
)

// The warnings of a file trigger.
var (
	ChangedInPlace   = declare("changed-in-place", "path node trigger", "{path} on {node} has changed in place, which starts no session; if its session has failed, futago job retry --as-is loads it; if that succeeded before the change and the content is new, replace the file with a copy of itself; then resolve this alert; to start a session after each change, give trigger {trigger} changed: true", "{node} の {path} が上書きされましたが、セッションは開始されません。そのセッションが失敗していた場合は futago job retry --as-is で取り込めます。変更前に成功していて内容が新しい場合は、ファイルをそのコピーで置き換えてください。その後、このアラートを解決してください。変更のたびにセッションを開始するには、トリガー {trigger} に changed: true を設定してください")
	ReplacedInUse    = declare("replaced-in-use", "path node session", "{path} on {node} was replaced while session {session} was open; check which file that session has read", "セッション {session} の実行中に {node} の {path} が置き換えられました。どちらのファイルが読まれたかを確認してください")
	LeftBehind       = declare("left-behind", "trigger node files", "trigger {trigger} was removed while these files were being delivered on {node}: {files}; a trigger that was added since they appeared ignores them; if one has no session two minutes after it is complete, replace it with a copy of itself", "{node} で次のファイルの配信中にトリガー {trigger} が削除されました: {files}。ファイルの出現後に追加されたトリガーはこれらを無視します。配信の完了から 2 分たってもセッションがないファイルは、そのコピーで置き換えてください")
	StillWritten     = declare("still-written", "path node time", "{path} on {node} has been open for writing for over {time}, so its session has not started", "{node} の {path} が {time} 以上書き込み用に開かれたままのため、セッションが開始されていません")
	WriterGone       = declare("writer-gone", "node", "no file on {node} waits for its writer any more", "{node} に書き込みの終了を待っているファイルはなくなりました")
	ArrivedMeanwhile = declare("arrived-meanwhile", "unit files", "these files arrived while it was disabled, and are owed until futago job retry {unit} --all runs them: {files}", "無効の間に次のファイルが到着しました。futago job retry {unit} --all で実行するまで未完了のままです: {files}")
	FilesStalled     = declare("files-stalled", "trigger time", "a file has waited for over {time} for trigger {trigger} to start its session", "トリガー {trigger} のセッション開始をファイルが {time} 以上待っています")
)
