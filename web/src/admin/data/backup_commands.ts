// The server has no access to the backups, so these tasks need the command line.

export const shellWord = (text: string) =>
  /^(~\/)?[\w@%+:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;

export function backupCommands(location: string, serverUrl: string): Record<string, string> {
  const where = shellWord(location);
  const server = `--server ${shellWord(serverUrl)}`;
  return {
    "Back up, and keep the newest seven": `lynxdb backup create ${where} --keep 7 ${server}`,
    "List and verify the backups": `lynxdb backup list ${where}\nlynxdb backup verify ${where}`,
    "Repair damaged segments": `lynxdb verify --repair ${where} ${server}`,
    "Restore into a new server, before its first start": `lynxdb restore ${where} --config /etc/lynxdb/config.yaml`,
  };
}
