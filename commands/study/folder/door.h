/* The folder into which a command writes: its name, its lock, and its journal of finished seeds. */
#ifndef CRASHQ_FOLDER_DOOR_H
#define CRASHQ_FOLDER_DOOR_H

#include "commands/study/folder/result_directory.h"
#include "commands/study/folder/seed_journal.h"

#endif
