/**
 * Implements the short help. `-h` prints one screen with examples and the commonly used options, whereas `--help`
 * prints everything.
 */

import { Command, Help, type AddHelpTextPosition, type HelpContext, type Option } from 'commander'
import { EVERYDAY } from './everyday.ts'

const EXAMPLES_MAX = 3
const EXAMPLE_LENGTH_MAX = 80

type HelpText = Parameters<Command['addHelpText']>[1]

/**
 * A Commander command whose `-h` prints a shorter help than `--help`. Its subcommands are created with the same class.
 */
export class CommandWithShortHelp extends Command {
  private readonly examples: string[] = []
  private guide: string | null = null

  override createCommand(name?: string): Command {
    return new CommandWithShortHelp(name)
  }

  override addHelpText(position: AddHelpTextPosition, text: HelpText | string): this {
    if (typeof text !== 'string') return super.addHelpText(position, text)
    this.examples.push(...text.split('\n').filter((line) => line.startsWith('  $ ')))
    return super.addHelpText(position, text)
  }

  /** Adds a text to the end of both the short and the full help. */
  addGuide(text: string): this {
    this.guide = text
    return super.addHelpText('after', `\n${text}`)
  }

  /**
   * Prints the short help for `-h`, and the full help otherwise. The short help is also used when Commander prints the
   * help as an error because a subcommand is missing.
   */
  override outputHelp(context?: HelpContext | ((text: string) => string)): void {
    const isError = typeof context === 'object' && context.error
    if (!isError && (!this.args.includes('-h') || this.args.includes('--help'))) {
      super.outputHelp({ error: false })
      return
    }
    const { writeErr, writeOut } = this.configureOutput()
    const write = isError ? writeErr : writeOut
    write?.(this.formatShortHelp(isError))
  }

  private formatShortHelp(isError: boolean): string {
    const path = listNames(this).join(' ')
    const everyday = EVERYDAY[path]
    const isShown = (name: string): boolean => everyday?.includes(name) ?? true
    const full = new Help()
    this.configureHelp({
      ...this.configureHelp(),
      commandDescription: (command) => takeFirstSentence(command.description()),
      visibleOptions: (command) => full.visibleOptions(command).filter(({ long = '' }: Option) => isShown(long)),
      visibleCommands: (command) => full.visibleCommands(command).filter((sub) => isShown(sub.name())),
    })
    const examples = this.examples.filter(({ length }) => length <= EXAMPLE_LENGTH_MAX).slice(0, EXAMPLES_MAX)
    const more = this.commands.length > 0 ? 'all commands' : 'all options, and more examples'
    return [
      this.helpInformation({ error: isError }),
      ...(examples.length === 0 ? [] : [`Examples:\n${examples.join('\n')}\n`]),
      ...(this.guide === null ? [] : [`${this.guide}\n`]),
      `hint: ${path} --help shows ${everyday === undefined ? 'the full help' : more}\n`,
    ].join('\n')
  }
}

const listNames = (command: Command): readonly string[] =>
  command.parent === null ? [command.name()] : [...listNames(command.parent), command.name()]

const takeFirstSentence = (text: string): string => text.split(/(?<=\.)\s+(?=[A-Z])/)[0] ?? text
