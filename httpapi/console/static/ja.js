"use strict";
// The Japanese of the texts that scripts write. {} stands for a value.
window.translations = {
  "times in {}": "時刻: {}", "Pause": "一時停止", "Go on": "再開", "paused": "一時停止中", "live": "ライブ",
  "Drag across a graph to zoom.": "グラフをドラッグすると拡大します。",
  "No samples in this range. Monitors and numeric custom traps produce them.": "この期間のデータはありません。監視と数値のカスタムトラップが記録されます。",
  "{} more series are not shown; choose a monitor above.": "ほかに {} 系列あります。上の一覧で監視を選んでください。",
  "The graphs could not be loaded: {}.": "グラフを読み込めませんでした: {}",
  "Add": "追加", "Remove": "削除", "Remove {}": "{} を削除", "Remove {}?": "{} を削除しますか？", "section": "セクション", "Add section": "セクションを追加", "such as {}": "例: {}",
  "Working…": "処理中…", "Save": "保存", "Test": "テスト", "Cancel": "キャンセル", "Edit {}": "{} の編集", "New {}": "新規作成（{}）", "Saved {}.": "{} を保存しました。", "Removed {}.": "{} を削除しました。",
  "Template": "テンプレート", "Node or scope": "ノードまたはスコープ", "Apply": "適用", "Added {} monitors.": "監視を {} 件追加しました。",
  "Name": "名前", "Description": "説明", "Settings": "設定", "Next page": "次のページ", "There are none yet. Start with “New {}”.": "まだありません。「新規作成（{}）」から始めてください。",
  "The stored channel has sent a test message.": "保存済みのチャネルからテストメッセージを送信しました。",
};
