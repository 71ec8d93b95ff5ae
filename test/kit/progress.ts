/** Removes the lines that say what a command is doing. They depend on the speed of the machine. */
export const dropProgress = (text: string): string => text.replaceAll(/^\[\d+s\] .*\n/gm, '')
